import { useLayoutEffect } from "preact/hooks"

/**
 * On a narrow screen, the page scrolls under the lesson's bar. Each new `page` opens at its top. The style sheets get
 * the bar's height as `--bar`, and the attribute `data-more` while the page goes on below the window.
 */
export const useScrolling = (page: string): void => {
  useLayoutEffect(() => scrollTo(0, 0), [page])
  useLayoutEffect(() => {
    const html = document.documentElement
    const bar = document.querySelector<HTMLElement>(".area-lesson")!
    const markMore = (): void => void html.toggleAttribute("data-more", html.scrollHeight - innerHeight - scrollY > 8)
    const observer = new ResizeObserver(() => {
      html.style.setProperty("--bar", `${bar.offsetHeight}px`)
      // A step can move the focused button, or make the text longer.
      document.querySelector(".areas :focus-visible:not(.lesson-bar *)")?.scrollIntoView({ block: "nearest" })
      markMore()
    })
    observer.observe(bar)
    observer.observe(html)
    addEventListener("scroll", markMore)
    addEventListener("resize", markMore)
  }, [])
}
