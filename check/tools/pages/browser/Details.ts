// Lists beside the drawing, and the small window at the pointer. All text goes in as text, never as HTML.
import { isolated, printable, printableText } from "../text.ts"
import type { Fact, Section } from "./Scene.ts"

/** A text with its right-to-left values isolated, and its control characters escaped. Line breaks and tabs stay. */
export const textNodes = (text: string): ReadonlyArray<Node | string> =>
  isolated(printableText(text)).split(/[\u2068\u2069]/)
    .map((part, n) => n % 2 === 0 ? part : Object.assign(document.createElement("bdi"), { textContent: part }))

/** An element with attributes and children. */
export const element = <Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  attributes: Readonly<Record<string, string>> = {},
  ...children: ReadonlyArray<Node | string>
): HTMLElementTagNameMap[Name] => {
  const made = document.createElement(name)
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value)
  for (const child of children) made.append(...typeof child === "string" ? textNodes(child) : [child])
  return made
}

/** Scrolls a list to its current entry. Unlike `scrollIntoView`, it leaves the page where it is. */
export const scrollToCurrent = (list: Element): void => {
  const current = list.querySelector("[aria-current]")?.getBoundingClientRect()
  if (current === undefined) return
  const { bottom, top } = list.getBoundingClientRect()
  list.scrollTop += Math.min(current.top - top, Math.max(0, current.bottom - bottom))
}

/** Replaces the children of a list. If an entry had the focus, its successor or else the current entry gets it. */
export const replaceEntries = (list: Element, children: ReadonlyArray<Node>): void => {
  const focused = list.querySelector<HTMLElement>("[data-entry]:focus")
  // After a tap, the page stays where it is.
  const preventScroll = focused?.matches(":focus-visible") !== true
  list.replaceChildren(...children)
  if (focused === null) return
  const entries = [...list.querySelectorAll<HTMLElement>("[data-entry]:enabled")]
  const same = entries.find(({ dataset }) => dataset["entry"] === focused.dataset["entry"])
  const successor = same ?? entries.find((entry) => entry.hasAttribute("aria-current")) ?? entries[0]
  successor?.focus({ preventScroll })
}

/** A longer fact stands in a box that scrolls, and is left out of the window at the pointer. */
export const isLongFact = ([, text]: Fact): boolean => text.length > 300

export const factList = (facts: ReadonlyArray<Fact>): HTMLElement =>
  element("dl", {}, ...facts.flatMap((fact) => [
    element("dt", {}, fact[0]),
    element("dd", isLongFact(fact) ? { class: "long", tabindex: "0" } : {}, fact[1])
  ]))

/** The sections, with buttons for the items that one can go to. */
export const sectionElements = (
  sections: ReadonlyArray<Section>,
  selected: number | undefined,
  go: (item: number) => void
): ReadonlyArray<HTMLElement> =>
  sections.map(({ entries, facts, note, title }) =>
    element(
      "section",
      { "aria-label": title },
      element("h2", {}, printable(title)),
      ...(note === "" ? [] : [element("p", {}, note)]),
      ...(facts.length === 0 ? [] : [factList(facts)]),
      ...(entries.length === 0 ? [] : [
        element("ol", {}, ...entries.map(({ hint, item, sign, text }) => {
          const words = [element("span", { class: "sign" }, sign), element("span", { class: "text" }, printable(text))]
          const button = element("button", item === selected && item !== undefined ? { "aria-current": "true" } : {}, ...words)
          button.dataset["entry"] = `${item} ${title}`
          if (item === undefined) button.disabled = true
          else button.addEventListener("click", () => go(item))
          return element("li", {}, button, ...(hint === "" ? [] : [element("span", { class: "hint" }, printable(hint))]))
        }))
      ])
    )
  )

/** The window at the pointer. */
export class Tooltip {
  readonly #element: HTMLElement

  constructor(element: HTMLElement) {
    this.#element = element
  }

  show(title: string, facts: ReadonlyArray<Fact>, x: number, y: number) {
    const box = this.#element
    box.replaceChildren(element("strong", {}, printable(title)), factList(facts.filter((fact) => !isLongFact(fact))))
    box.hidden = false
    const left = x + 16 + box.offsetWidth > innerWidth ? x - 16 - box.offsetWidth : x + 16
    const top = y + 16 + box.offsetHeight > innerHeight ? y - 16 - box.offsetHeight : y + 16
    box.style.left = `${Math.max(4, left)}px`
    box.style.top = `${Math.max(4, top)}px`
  }

  hide() {
    this.#element.hidden = true
  }
}
