/** The texts that a page has drawn on its canvas. */
import type { Page } from "playwright-core"
import { settled } from "../../../support/Chromium.ts"

export interface Drawn {
  readonly text: string
  /** Where it begins, in pixels of the window. */
  readonly x: number
  readonly y: number
}

/** Runs in the page: remembers the texts of the last drawing of the view. */
export const remember = `
  globalThis.drawn = []
  const { clearRect, fillText } = CanvasRenderingContext2D.prototype
  CanvasRenderingContext2D.prototype.clearRect = function(...args) {
    drawn = []
    clearRect.apply(this, args)
  }
  CanvasRenderingContext2D.prototype.fillText = function(text, x, y) {
    const { left, top } = this.canvas.getBoundingClientRect()
    drawn.push({ text, x: left + x, y: top + y })
    fillText.call(this, text, x, y)
  }`

export const drawn = async (page: Page): Promise<ReadonlyArray<Drawn>> => {
  await settled(page)
  return page.evaluate<ReadonlyArray<Drawn>>("drawn")
}
