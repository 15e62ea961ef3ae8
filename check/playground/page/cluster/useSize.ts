import type { RefObject } from "preact"
import { useLayoutEffect, useRef, useState } from "preact/hooks"

/** A ref for an element, and that element's size in CSS pixels. A hidden element keeps its last size. */
export const useSize = <E extends HTMLElement>(): [RefObject<E | null>, width: number, height: number] => {
  const element = useRef<E>(null)
  const [width, setWidth] = useState(360)
  const [height, setHeight] = useState(82)
  useLayoutEffect(() => {
    const measured = element.current!
    const measure = (): void => {
      if (measured.clientHeight === 0) return
      setWidth(measured.clientWidth)
      setHeight(measured.clientHeight)
    }
    const observer = new ResizeObserver(measure)
    observer.observe(measured)
    measure()
    return () => observer.disconnect()
  }, [])
  return [element, width, height]
}
