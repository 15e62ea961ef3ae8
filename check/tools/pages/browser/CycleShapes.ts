// Paints the layout of a dependency cycle on a canvas.
import { isolated } from "../text.ts"
import { stepPadding } from "./CycleLayout.ts"
import type { CycleLayout } from "./CycleLayout.ts"
import { arrowHead, outlineOpen } from "./Shapes.ts"
import type { Colours } from "./Shapes.ts"

/** `isChosen` tells which transactions are highlighted, with the arrows that leave them. */
export const paintCycle = (
  c: CanvasRenderingContext2D,
  { arrows, transactions }: CycleLayout,
  colour: Colours,
  isChosen: (item: number) => boolean
): void => {
  const arrowColour = (item: number): string => colour(isChosen(item) ? "--selected" : "--arrow")
  const paint = (fill: string, edge: string, isBold: boolean): void => {
    c.fillStyle = colour(fill)
    c.strokeStyle = colour(edge)
    c.lineWidth = isBold ? 2 : 1
    c.fill()
    c.stroke()
  }
  for (const { bar: { item, look, to }, frame: { height, width, x, y } } of transactions) {
    c.beginPath()
    if (to === Infinity) outlineOpen(c, x, y, width, height)
    else c.roundRect(x, y, width, height, 4)
    c.setLineDash(look === "failed" ? [4, 3] : [])
    paint(`--look-${look}`, isChosen(item) ? "--selected" : `--edge-${look}`, isChosen(item))
    c.setLineDash([])
  }
  // Arrows pass behind the steps of other transactions.
  for (const { item, line } of arrows) {
    c.strokeStyle = c.fillStyle = arrowColour(item)
    c.lineWidth = isChosen(item) ? 2.5 : 1.25
    c.beginPath()
    for (const { x, y } of line) c.lineTo(x, y)
    c.stroke()
    arrowHead(c, line[2].x, line[2].y, line[3].x, line[3].y)
  }
  for (const { height, isJoined, text, width, x, y } of transactions.flatMap(({ steps }) => steps)) {
    c.beginPath()
    c.roundRect(x, y, width, height, 3)
    paint("--ground", isJoined ? "--arrow" : "--line", isJoined)
    c.fillStyle = colour("--text")
    c.fillText(isolated(text), x + stepPadding, y + height / 2 + 0.5)
  }
  for (const { item, label: { height, text, width, x, y } } of arrows) {
    c.fillStyle = colour("--ground")
    c.fillRect(x, y, width, height)
    c.fillStyle = arrowColour(item)
    c.fillText(text, x + 3, y + height / 2)
  }
}
