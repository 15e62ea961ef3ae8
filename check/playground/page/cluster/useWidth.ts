import type { RefObject } from "preact"
import { useLayoutEffect, useRef, useState } from "preact/hooks"

/** A ref for an element, and that element's width in CSS pixels. */
export const useWidth = (): [RefObject<HTMLElement | null>, number] => {
  const element = useRef<HTMLElement>(null)
  const [width, setWidth] = useState(360)
  useLayoutEffect(() => {
    const measured = element.current!
    const observer = new ResizeObserver(() => setWidth(measured.clientWidth))
    observer.observe(measured)
    setWidth(measured.clientWidth)
    return () => observer.disconnect()
  }, [])
  return [element, width]
}
