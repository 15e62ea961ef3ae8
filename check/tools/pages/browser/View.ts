// A scene on a canvas: how it is drawn, and what lies under a pointer.
import { cycleLayout } from "./CycleLayout.ts"
import { paintCycle } from "./CycleShapes.ts"
import { laneDepth, laneLabels, wrapped } from "./Labels.ts"
import type { Label, Measure } from "./Labels.ts"
import { isolated, printable } from "../text.ts"
import type { Bar, Path, Scene } from "./Scene.ts"
import { numbered } from "../ValueLabels.ts"
import type { ValueLabels } from "../ValueLabels.ts"
import { coloursOf, cross, diamond, hatch, outlineOpen } from "./Shapes.ts"
import type { Colours } from "./Shapes.ts"
import { timeTicks } from "./TimeAxis.ts"
import { barHeight, gutter, head, leastWidth } from "./Viewport.ts"
import type { Viewport } from "./Viewport.ts"

const font = "12px ui-monospace, 'SF Mono', Menlo, Consolas, 'DejaVu Sans Mono', monospace"
const smallFont = "10px ui-monospace, 'SF Mono', Menlo, Consolas, 'DejaVu Sans Mono', monospace"

/** The name of a lane has up to four lines in the small font. */
const laneNameLength = 52
const laneNameLine = 11

export class View {
  path: Path | undefined
  selected: number | undefined
  hovered: number | undefined
  found: ReadonlySet<number> = new Set()
  hiddenGroups: ReadonlySet<string> = new Set()
  /** Called after each drawing. */
  onDraw = () => {}

  readonly canvas: HTMLCanvasElement
  readonly port: Viewport
  readonly #context: CanvasRenderingContext2D
  #isDue = false
  #lanes: Array<Array<Bar>> = []
  readonly #labels: ValueLabels
  /** Where words were drawn on and below bars, in this drawing. */
  #words: Array<readonly [x: number, y: number, width: number, height: number]> = []

  constructor(canvas: HTMLCanvasElement, port: Viewport, labels: ValueLabels) {
    this.#labels = labels
    this.canvas = canvas
    this.port = port
    port.onChange = () => this.draw()
    this.#context = canvas.getContext("2d")!
    port.depthOf = (lane) => this.#isCycle ? 0 : laneDepth(port, this.#lanes[lane] ?? [], this.#measure)
    new ResizeObserver(() => this.resize()).observe(canvas)
    this.resize()
  }

  get scene(): Scene {
    return this.port.scene
  }

  get #isCycle(): boolean {
    return this.scene.bars[0]?.steps !== undefined
  }

  readonly #widthOf = (text: string): number => this.#context.measureText(text).width

  readonly #measure: Measure = (text, isSmall) => {
    this.#context.font = isSmall ? smallFont : font
    return this.#widthOf(text)
  }

  /** Another scene; the part of it that is seen stays as it was. */
  show(scene: Scene, path: Path | undefined) {
    this.#lanes = scene.lanes.map(() => [])
    for (const bar of scene.bars) this.#lanes[bar.lane]!.push(bar)
    this.port.scene = scene
    this.path = path
    this.draw()
  }

  resize() {
    const { clientHeight, clientWidth } = this.canvas
    this.canvas.width = Math.round(clientWidth * devicePixelRatio)
    this.canvas.height = Math.round(clientHeight * devicePixelRatio)
    this.port.resize(clientWidth, clientHeight)
  }

  /** What is at a place of the canvas: points before bars, and what begins later before what lies below it. */
  itemAt(x: number, y: number): number | undefined {
    if (x < gutter || y < head) return undefined
    const { laneHeight, points } = this.scene
    const lane = this.port.laneAt(y)
    const offset = y - this.port.yOf(lane)
    const isAtPoint = points.length > 0 && Math.abs(offset) < laneHeight / 2
    const point = isAtPoint ? points.findLast((p) => p.lane === lane && Math.abs(this.port.xOf(p.at) - x) < 8) : undefined
    if (point !== undefined) return point.item
    if (Math.abs(offset) > barHeight / 2) return undefined
    // A transaction is alone on its lane, and its steps may reach beyond its bar.
    if (this.#isCycle) return this.#lanes[lane]?.[0]?.item
    return this.#lanes[lane]?.findLast((bar) => {
      const [from, to] = this.port.edgesOf(bar)
      return x >= from - 1 && x <= to + 1
    })?.item
  }

  /** The lane whose name is at a place of the canvas. */
  laneAt(x: number, y: number): Scene["lanes"][number] | undefined {
    return x < gutter && y > head ? this.scene.lanes[this.port.laneAt(y)] : undefined
  }

  /** Draws, at the next frame. */
  draw() {
    if (this.#isDue) return
    this.#isDue = true
    requestAnimationFrame(() => {
      this.#isDue = false
      this.#drawNow()
      this.onDraw()
    })
  }

  #drawNow() {
    const c = this.#context
    const colour = coloursOf(this.canvas)
    c.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0)
    c.clearRect(0, 0, this.port.width, this.port.height)
    c.textBaseline = "middle"
    c.font = font
    c.lineJoin = "round"
    this.#words = []
    this.#drawLanes(colour)
    this.#drawAxis(colour)
    c.save()
    c.beginPath()
    c.rect(gutter, head, this.port.width - gutter, this.port.height - head)
    c.clip()
    this.#drawBands(colour)
    if (this.#isCycle) this.#drawCycle(colour)
    else {
      for (const bars of this.#lanes) this.#drawLane(bars, colour)
      // What stands out is seen from any distance.
      for (const bar of this.scene.bars) if (this.#standsOut(bar)) this.#drawBar(bar, colour)
      this.#drawLabels(colour)
    }
    this.#drawPoints(colour)
    this.#drawPath(colour)
    c.restore()
  }

  #drawCycle(colour: Colours) {
    const isChosen = (item: number) => item === this.selected || item === this.hovered || this.found.has(item)
    paintCycle(this.#context, cycleLayout(this.port, this.#widthOf), colour, isChosen)
  }

  #isInSight(lane: number): boolean {
    return this.port.startOf(lane + 1) > head && this.port.startOf(lane) < this.port.height
  }

  #drawLanes(colour: Colours) {
    const c = this.#context
    this.scene.lanes.forEach(({ name }, n) => {
      if (!this.#isInSight(n)) return
      const [start, y] = [this.port.startOf(n), this.port.yOf(n)]
      if (n % 2 === 1) {
        c.fillStyle = colour("--stripe")
        c.fillRect(0, start, this.port.width, this.port.startOf(n + 1) - start)
      }
      if (y < head) return
      c.fillStyle = colour("--muted")
      const [text, room] = [this.#labels.of(name, laneNameLength), gutter - 9]
      const lines = this.#measure(text, false) <= room ? [text] : wrapped(text, room, this.#measure)
      for (const [k, line] of lines.entries()) c.fillText(isolated(line), 8, y + (k - (lines.length - 1) / 2) * laneNameLine)
    })
    c.fillStyle = colour("--ground")
    c.fillRect(0, 0, this.port.width, head)
    c.fillStyle = colour("--line")
    c.fillRect(gutter - 1, head, 1, this.port.height)
    c.fillRect(0, head - 1, this.port.width, 1)
  }

  #drawAxis(colour: Colours) {
    const c = this.#context
    const { axis } = this.scene
    c.font = smallFont
    c.fillStyle = colour("--muted")
    c.fillText(this.scene.axisName, 8, head / 2)
    c.save()
    c.beginPath()
    c.rect(gutter, 0, this.port.width - gutter, head)
    c.clip()
    if (typeof axis === "function") this.#drawColumnNames(axis)
    else {
      for (const { text, x } of timeTicks(this.port, axis, gutter, this.#widthOf)) {
        c.fillText(text, x + 3, head / 2)
        c.fillRect(x, head - 7, 1, 7)
      }
    }
    c.restore()
    c.font = font
  }

  #drawColumnNames(axis: (column: number) => string) {
    const c = this.#context
    const { columns } = this.scene
    let [free, before] = [gutter, ""]
    for (let n = Math.max(0, Math.floor(this.port.columnAt(gutter))); n < columns && free < this.port.width;) {
      const x = this.port.xOf(n)
      const text = axis(n)
      if (x >= free) {
        const { width } = c.measureText(text)
        if (text !== before && x + 3 + width <= this.port.width) c.fillText(text, x + 3, head / 2)
        before = text
        c.fillRect(x, head - 7, 1, 7)
        free = x + width + 24
      }
      // The next column that can be beyond this text.
      n = Math.max(n + 1, Math.floor(this.port.columnAt(free)))
    }
  }

  #drawBands(colour: Colours) {
    const c = this.#context
    for (const band of this.scene.bands) {
      if (this.hiddenGroups.has(band.group)) continue
      const from = this.port.xOf(band.from)
      const to = band.to === Infinity ? this.port.width : Math.max(from + leastWidth, this.port.xOf(band.to))
      if (to < gutter || from > this.port.width) continue
      c.fillStyle = colour("--band")
      c.fillRect(from, head, to - from, this.port.height)
      hatch(c, from, head, Math.min(to, this.port.width), this.port.height, colour("--band-line"))
      c.fillStyle = colour("--band-text")
      c.fillRect(from, head, 1, this.port.height)
      if (band.to !== Infinity) c.fillRect(to - 1, head, 1, this.port.height)
      if (band.label === "") continue
      c.font = smallFont
      c.fillText(isolated(printable(`${band.group}: ${band.label}`)), Math.max(gutter, from) + 4, this.port.height - 10)
      c.font = font
    }
  }

  #standsOut({ item, mark }: Bar): boolean {
    return mark !== "none" || item === this.selected || item === this.hovered || this.found.has(item)
  }

  /** All bars of a lane that do not stand out. From far away many lie on the same pixels: one of those is enough. */
  #drawLane(bars: ReadonlyArray<Bar>, colour: Colours) {
    let until = gutter
    for (const bar of bars) {
      const [from, to] = this.port.edgesOf(bar)
      if (from > this.port.width) return
      if (to <= until || this.#standsOut(bar)) continue
      this.#drawBar(bar, colour)
      until = Math.floor(to)
    }
  }

  #drawBar(bar: Bar, colour: Colours) {
    const [from, to] = this.port.edgesOf(bar)
    const middle = this.port.yOf(bar.lane)
    if (to < gutter || from > this.port.width || middle < head - barHeight || middle > this.port.height + barHeight) return
    const c = this.#context
    const width = to - from
    const y = middle - barHeight / 2
    const isOpen = bar.to === Infinity
    const isSmall = width < 6
    c.beginPath()
    if (isOpen && !isSmall) outlineOpen(c, from, y, width, barHeight)
    else if (isSmall) c.rect(from, y, width, barHeight)
    else c.roundRect(from, y, width, barHeight, 3)
    c.fillStyle = colour(`--look-${bar.look}`)
    c.globalAlpha = bar.look === "failed" ? 0.35 : 1
    c.fill()
    c.globalAlpha = 1
    const isFound = this.found.has(bar.item)
    const isChosen = bar.item === this.selected || bar.item === this.hovered
    if (!isSmall || bar.mark !== "none" || isFound || isChosen) {
      c.strokeStyle = colour(bar.mark === "none" ? `--edge-${bar.look}` : `--mark-${bar.mark}`)
      c.lineWidth = bar.mark === "none" ? 1 : 2.5
      if (bar.look === "failed") c.setLineDash([2, 2])
      if (bar.mark === "context") c.setLineDash([6, 3])
      c.stroke()
      c.setLineDash([])
    }
    if (isFound) {
      c.fillStyle = colour("--found")
      c.fillRect(from, y + barHeight + 1, width, 3)
    }
    if (isChosen) {
      c.strokeStyle = colour(bar.item === this.selected ? "--selected" : "--text")
      c.lineWidth = bar.item === this.selected ? 2.5 : 1
      c.strokeRect(from - 3, y - 3, width + 6, barHeight + 6)
    }
  }

  #drawLabels(colour: Colours) {
    const c = this.#context
    const labels = this.#lanes.flatMap((bars, lane) => this.#isInSight(lane) ? laneLabels(this.port, bars, this.#measure) : [])
    for (const { height, width, x, y } of labels) this.#words.push([x - 1, y, width + 2, height])
    c.save()
    this.#leaveOutWords()
    for (const label of labels) this.#drawStem(label, colour)
    c.restore()
    c.fillStyle = colour("--text")
    for (const { bar, height, isSmall, lines, x, y } of labels) {
      c.font = isSmall ? smallFont : font
      for (const [n, line] of lines.entries()) {
        const middle = y + (n + 0.5) * height / lines.length
        c.fillText(isolated(line), x, middle + 0.5)
        if (bar.look === "failed") c.fillRect(x, middle, this.#widthOf(line), 1)
      }
    }
    c.font = font
  }

  /** A line from a bar down to the start of its label. */
  #drawStem({ bar, height, stem, x, y }: Label, colour: Colours) {
    if (stem === undefined) return
    const c = this.#context
    c.strokeStyle = colour(bar.mark === "none" ? "--muted" : `--mark-${bar.mark}`)
    c.lineWidth = 1.5
    c.beginPath()
    c.moveTo(stem, this.port.yOf(bar.lane) + barHeight / 2)
    c.lineTo(stem, y - 0.5)
    c.lineTo(x - 3, y - 0.5)
    c.lineTo(x - 3, y + height - 2)
    c.stroke()
  }

  #drawPoints(colour: Colours) {
    const c = this.#context
    const next = new Map<number, number>()
    for (const point of this.scene.points.toReversed()) {
      const x = this.port.xOf(point.at)
      const y = this.port.yOf(point.lane)
      const room = (next.get(point.lane) ?? Infinity) - x
      next.set(point.lane, x)
      if (x < gutter - 400 || x > this.port.width + 20) continue
      const isChosen = point.item === this.selected || point.item === this.hovered
      c.fillStyle = colour(point.mark !== "none" ? `--mark-${point.mark}` : isChosen ? "--selected" : "--text")
      c.beginPath()
      if (point.mark !== "none") diamond(c, x, y, 8)
      else c.arc(x, y, isChosen ? 6 : 4.5, 0, 2 * Math.PI)
      c.fill()
      // The column of a point is the number of its step.
      const [label, length] = [printable(point.label), (room - 10) / this.#widthOf("0")]
      const text = isolated(label.length <= length ? label : length < 14 ? "" : numbered(point.at, label, length))
      c.fillStyle = colour("--ground")
      const { width } = c.measureText(text)
      c.globalAlpha = 0.8
      c.fillRect(x, y - barHeight / 2 - 20, width + 4, 16)
      c.globalAlpha = 1
      c.fillStyle = colour(isChosen ? "--selected" : "--text")
      c.fillText(text, x + 2, y - barHeight / 2 - 12)
    }
  }

  /** What is drawn from now on doesn't cross words out. */
  #leaveOutWords() {
    const c = this.#context
    c.beginPath()
    c.rect(0, 0, this.port.width, this.port.height)
    for (const word of this.#words) c.rect(...word)
    c.clip("evenodd")
  }

  #drawPath(colour: Colours) {
    const { path } = this
    if (path === undefined) return
    const c = this.#context
    const { columns, items, lanes, numbers, stuck } = path
    const { from, to } = this.port.window
    // One more on each side, so that lines come from somewhere.
    const start = Math.max(0, firstAtLeast(columns, from) - 1)
    const end = Math.min(columns.length, firstAtLeast(columns, to) + 2)
    // From far away an order would only cover everything.
    if (end - start > this.port.room / 3) return
    c.save()
    this.#leaveOutWords()
    c.strokeStyle = colour("--path")
    c.lineWidth = 1.5
    c.beginPath()
    for (let n = start; n < end; n++) c.lineTo(this.port.xOf(columns[n]!), this.port.topOf(lanes[n]!))
    c.stroke()
    c.restore()
    this.#drawStuck(stuck, colour)
    c.font = smallFont
    const free = new Map<number, number>()
    for (let n = start; n < end; n++) {
      const [x, y] = [this.port.xOf(columns[n]!), this.port.topOf(lanes[n]!)]
      const isChosen = items[n] === this.selected || items[n] === this.hovered
      // Too close to be told apart, points would only hide the bars.
      if (this.port.scale > 2 || isChosen) {
        c.fillStyle = colour("--path")
        c.beginPath()
        c.arc(x, y, isChosen ? 5 : 3, 0, 2 * Math.PI)
        c.fill()
      }
      const text = String(numbers[n]!)
      const { width } = c.measureText(text)
      if (isChosen || x - width / 2 > (free.get(lanes[n]!) ?? -Infinity)) {
        c.fillStyle = colour("--path")
        c.fillRect(x - width / 2 - 2, y - 13, width + 4, 11)
        c.fillStyle = colour("--ground")
        c.fillText(text, x - width / 2, y - 7)
        free.set(lanes[n]!, x + width / 2 + 4)
      }
    }
    c.font = font
  }

  /** Crosses at what cannot come next, with a line to the first of them: that with whose return there was no order any more. */
  #drawStuck(stuck: ReadonlyArray<number>, colour: Colours) {
    const c = this.#context
    const { columns, lanes } = this.path!
    const last = columns.length - 1
    for (const [n, item] of stuck.entries()) {
      const bar = this.port.barOf(item)!
      const [left, right] = this.port.edgesOf(bar)
      const y = this.port.topOf(bar.lane)
      const from = last < 0 ? { x: left, y } : { x: this.port.xOf(columns[last]!), y: this.port.topOf(lanes[last]!) }
      const x = Math.max(left + 2, Math.min(from.x + 14, right - 2))
      c.strokeStyle = colour("--mark-core")
      c.lineWidth = 1.5
      if (n === 0) {
        c.save()
        this.#leaveOutWords()
        c.setLineDash([3, 3])
        c.beginPath()
        c.moveTo(from.x, from.y)
        c.lineTo(x, y)
        c.stroke()
        c.restore()
      }
      cross(c, x, y - 3, 5)
    }
  }
}

/** The first position in an ascending list of at least `value`. */
const firstAtLeast = (ascending: ReadonlyArray<number>, value: number): number => {
  let [low, high] = [0, ascending.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (ascending[middle]! < value) low = middle + 1
    else high = middle
  }
  return low
}
