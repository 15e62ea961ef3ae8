// The page: finds its data, draws one sheet at a time, and does what mouse, fingers and keys ask for.
import type { Picture, Sheet } from "../Picture.ts"
import { circleDrawing } from "./CycleScene.ts"
import { courseDrawing } from "./CourseScene.ts"
import { element, factList, isLongFact, replaceEntries, scrollToCurrent, sectionElements, textNodes, Tooltip } from "./Details.ts"
import { listenToGestures } from "./Gestures.ts"
import { legendElements } from "./Legend.ts"
import { objectDrawing } from "./ObjectScene.ts"
import { Overview, Scrollbar } from "./Overview.ts"
import { noteOf, reasonOf, showReport } from "./Report.ts"
import { printable } from "../text.ts"
import type { Drawing, Scene } from "./Scene.ts"
import { keyText, ValueLabels } from "../ValueLabels.ts"
import { storyDrawing } from "./StoryScene.ts"
import { View } from "./View.ts"
import { Viewport } from "./Viewport.ts"

/** Sheets that are listed at once; others come with the filter. */
const mostSheets = 500

/** The characters of a sheet's name in the list and in the headline. */
const sheetNameLength = 48

/** A drawing in which what matters is closer together than this, in pixels a column, needn't be narrowed down to it. */
const leastReadable = 4

const $ = <E extends HTMLElement>(id: string) => document.getElementById(id) as E

const read = async (): Promise<Picture> => {
  const bytes = Uint8Array.from(atob($("data").textContent), (c) => c.charCodeAt(0))
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))
  return await new Response(stream).json() as Picture
}

/** Undoes one level of JSON's escapes. */
const unescaped = (text: string): string => text.replaceAll(/\\(?:u[\da-f]{4}|["\\bfnrt])/g, (escape) => JSON.parse(`"${escape}"`) as string)

/** The forms in which a text is searched: as it is shown, as it was stored, and as the strings of a stored document read. */
const searchable = (text: string): string => {
  const stored = unescaped(text)
  return [...new Set([text, stored, unescaped(stored)])].map((form) => printable(form).toLowerCase()).join("\n")
}

const keys: ReadonlyArray<readonly [string, string]> = [
  ["← → ↑ ↓, drag", "move"],
  ["+ −, wheel, pinch", "closer, farther"],
  ["wheel over the names", "scroll the lanes"],
  ["0", "everything"],
  ["n, p", "next, previous of what is marked"],
  ["N, P", "next, previous sheet; bad ones come first"],
  [", .", "previous, next operation or step"],
  ["Enter, Space", "select what is current; again: let it go"],
  ["Escape", "select nothing"],
  ["o", "next longest order"],
  ["c", "only the core and what it speaks of; everything"],
  ["t", "distances as on the clock; or alike"],
  ["/", "find in all sheets; Enter there: next one found"],
  ["?", "this help"]
]

class Page {
  readonly #picture: Picture
  readonly #port: Viewport
  readonly #view: View
  readonly #overview: Overview
  readonly #tooltip = new Tooltip($("tooltip"))
  readonly #hidden = new Set<string>()
  #sheet = 0
  #drawing: Drawing
  #order = 0
  #isNarrow = false
  #selected: number | undefined
  /** Where n, p, comma and point have got to; Enter selects it. */
  #current: number | undefined
  #found: ReadonlyArray<{ readonly sheet: number; readonly item: number }> = []
  /** The sheet whose name is the text to find, until it has been opened; else -1. */
  #exact = -1
  /** The words of each item of each sheet, from the first search on. */
  #index: ReadonlyArray<{ readonly sheet: number; readonly item: number; readonly words: string }> | undefined
  /** For the names of sheets and lanes. */
  readonly #labels: ValueLabels

  constructor(picture: Picture) {
    this.#picture = picture
    this.#labels = new ValueLabels(picture.labelCount)
    document.body.classList.toggle("alone", picture.sheets.length === 1)
    $("filter").hidden = picture.sheets.length < 12
    this.#drawing = this.#drawingOf(picture.sheets[0]!)
    this.#port = new Viewport(this.#drawing.scene)
    this.#view = new View($("view"), this.#port, this.#labels)
    this.#view.hiddenGroups = this.#hidden
    this.#overview = new Overview($("overview"), this.#port)
    const scrollbar = new Scrollbar($("scrollbar"), this.#port)
    this.#view.onDraw = () => {
      this.#overview.draw()
      scrollbar.draw()
    }
    listenToGestures(this.#view.canvas, this.#port, {
      hover: (x, y, event) => this.#hover(x, y, event),
      leave: () => this.#leave(),
      select: (x, y) => {
        const item = this.#view.itemAt(x, y)
        this.#select(item === this.#selected ? undefined : item)
      }
    })
    this.#listenToKeys()
    this.#listenToTools()
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.#view.draw())
    this.#openSheet(0)
  }

  #drawingOf(sheet: Sheet): Drawing {
    switch (sheet.kind) {
      case "object":
        return objectDrawing(this.#picture, sheet)
      case "story":
        return storyDrawing(sheet)
      case "course":
        return courseDrawing(this.#picture, sheet)
      case "circle":
        return circleDrawing(sheet)
    }
  }

  get #scene(): Scene {
    return this.#port.scene
  }

  #nameOf({ kind, name }: Sheet): string {
    return this.#labels.of(kind !== "object" ? name : name === "" ? "(no key)" : keyText(name), sheetNameLength)
  }

  #openSheet(n: number) {
    this.#sheet = n
    const sheet = this.#picture.sheets[n]!
    this.#drawing = this.#drawingOf(sheet)
    this.#selected = undefined
    this.#current = undefined
    this.#view.selected = undefined
    this.#view.hovered = undefined
    this.#order = 0
    this.#isNarrow = false
    // A long name would push the cause out of view.
    const reason = printable(reasonOf(sheet)).replace(keyText(sheet.name), (name) => this.#labels.of(name, sheetNameLength))
    $("reason").replaceChildren(...textNodes(reason))
    const isShortened = sheet.kind === "object" && keyText(sheet.name).length > sheetNameLength
    $("key").hidden = !isShortened
    $("key").replaceChildren(...isShortened ? [factList([["key", keyText(sheet.name)]])] : [])
    this.#listSheets()
    this.#show(this.#drawing.scene)
    this.#showFirst()
    if (this.#drawing.focus !== undefined && this.#port.scale < leastReadable) this.#narrow(true)
    if (this.#drawing.selected !== undefined) this.#select(this.#drawing.selected)
    this.#markFound()
  }

  #show(scene: Scene) {
    this.#view.show(scene, this.#drawing.path(scene, this.#order))
    $("legend").replaceChildren(...legendElements(scene, this.#view.path, this.#hidden, () => this.#view.draw()))
    this.#details()
    const [focus, order, time] = [$<HTMLButtonElement>("focus"), $<HTMLButtonElement>("order"), $<HTMLButtonElement>("time")]
    focus.hidden = this.#drawing.focus === undefined
    focus.setAttribute("aria-pressed", String(this.#isNarrow))
    order.hidden = this.#drawing.orders < 2
    order.textContent = `Order ${this.#order + 1} of ${this.#drawing.orders}`
    time.hidden = scene.times.length === 0
    time.setAttribute("aria-pressed", String(this.#port.isByTime))
  }

  #showFirst() {
    // The reason and the legend have just changed the height of the canvas.
    this.#view.resize()
    for (const items of this.#scene.first) {
      this.#port.fitItems(items)
      if (this.#port.scale >= leastReadable) break
    }
    if (this.#scene.fault !== undefined) this.#port.revealLane(this.#scene.fault)
  }

  #zoom(factor: number) {
    this.#port.zoomAround(factor, this.#selected ?? this.#current ?? this.#scene.fault)
  }

  /** Only what matters, or everything. */
  #narrow(isNarrow: boolean) {
    const { focus, scene } = this.#drawing
    this.#isNarrow = isNarrow && focus !== undefined
    this.#show(this.#isNarrow ? focus! : scene)
    this.#showFirst()
    if (this.#selected !== undefined) this.#port.reveal(this.#selected)
  }

  /** Goes to an item, wherever it is. */
  #go(item: number) {
    if (this.#isNarrow && !this.#scene.items.includes(item)) this.#narrow(false)
    this.#select(item)
    this.#port.reveal(item)
  }

  #select(item: number | undefined) {
    this.#selected = item
    this.#current = item ?? this.#current
    this.#view.selected = item
    if (item !== undefined) {
      const orders = this.#drawing.ordersWith(item)
      if (orders.length > 0 && !orders.includes(this.#order)) this.#order = orders[0]!
      this.#say(this.#drawing.scene.titleOf(item), this.#drawing.scene.factsOf(item))
    }
    this.#view.path = this.#drawing.path(this.#scene, this.#order)
    $("order").textContent = `Order ${this.#order + 1} of ${this.#drawing.orders}`
    this.#details()
    this.#view.draw()
  }

  #nextOrder() {
    const those = this.#selected === undefined ? [] : this.#drawing.ordersWith(this.#selected)
    const all = those.length > 0 ? those : Array.from({ length: this.#drawing.orders }, (_, n) => n)
    if (all.length === 0) return
    this.#order = all[(all.indexOf(this.#order) + 1) % all.length]!
    this.#show(this.#scene)
  }

  /** The item after or before the current one; of marked ones, or of all. */
  #step(items: ReadonlyArray<number>, by: 1 | -1) {
    if (items.length === 0) return
    const at = this.#current === undefined ? -1 : items.indexOf(this.#current)
    const next = at < 0 ? (by === 1 ? 0 : items.length - 1) : (at + by + items.length) % items.length
    this.#current = items[next]!
    this.#view.hovered = this.#current
    this.#say(this.#drawing.scene.titleOf(this.#current), this.#drawing.scene.factsOf(this.#current))
    this.#port.reveal(this.#current)
    if (this.#selected !== undefined || this.#drawing.orders === 0) this.#select(this.#current)
  }

  #stepSheet(by: 1 | -1) {
    const { length } = this.#picture.sheets
    this.#openSheet((this.#sheet + by + length) % length)
  }

  #say(title: string, facts: ReadonlyArray<readonly [string, string]>) {
    $("said").textContent = `${title}. ${facts.filter((fact) => !isLongFact(fact)).map(([name, text]) => `${name}: ${text}`).join("; ")}`
  }

  #details() {
    replaceEntries(
      $("details"),
      sectionElements(this.#drawing.sections(this.#selected, this.#order), this.#selected, (item) => this.#go(item))
    )
    for (const section of $("details").children) scrollToCurrent(section)
  }

  #listSheets() {
    const wanted = printable($<HTMLInputElement>("filter").value).toLowerCase()
    const all = this.#picture.sheets.flatMap((sheet, n) => searchable(`${sheet.name} ${sheet.reason}`).includes(wanted) ? [{ sheet, n }] : [])
    const listed = all.slice(0, mostSheets).map(({ n, sheet }) => {
      const note = noteOf(sheet)
      const button = element("button", n === this.#sheet ? { "aria-current": "true" } : {}, element("b", { title: printable(sheet.name) }, this.#nameOf(sheet)), element("small", {}, note))
      button.dataset["entry"] = String(n)
      button.addEventListener("click", () => this.#openSheet(n))
      return element("li", { class: sheet.kind === "object" ? sheet.verdict : "story" }, button)
    })
    const more = all.length - listed.length
    const remark = all.length === 0 ? "Nothing matches the filter." : more > 0 ? `${more.toLocaleString("en")} more: use the filter` : ""
    replaceEntries($("sheets"), [...listed, ...(remark === "" ? [] : [element("li", { class: "more" }, remark)])])
    scrollToCurrent($("sheets"))
  }

  /** Finds the items of all sheets that have the text in their words, or in the name of their sheet. */
  #find(text: string) {
    const wanted = printable(text.trim()).toLowerCase()
    const { sheets } = this.#picture
    this.#index ??= sheets.flatMap((each, sheet) => {
      const { factsOf, items, titleOf } = this.#drawingOf(each).scene
      return items.map((item) => ({ sheet, item, words: searchable([titleOf(item), ...factsOf(item).flat()].join(" ")) }))
    })
    const isNamed = sheets.map(({ name }) => searchable(name).includes(wanted))
    this.#found = wanted === "" ? [] : this.#index.filter(({ sheet, words }) => isNamed[sheet]! || words.includes(wanted))
    this.#exact = sheets.findIndex(({ name }) => name === text || name === text.trim())
    $("found").textContent = wanted === "" ? "" : `${this.#found.length.toLocaleString("en")} found`
    this.#markFound()
  }

  #markFound() {
    this.#view.found = new Set(this.#found.flatMap(({ item, sheet }) => sheet === this.#sheet ? [item] : []))
    this.#view.draw()
  }

  /** Goes to the next item that was found. The first is on the exact sheet, on the open one, or on the nearest after it. */
  #nextFound(by: 1 | -1) {
    const found = this.#found
    if (found.length === 0) return
    const start = this.#exact < 0 ? this.#sheet : this.#exact
    this.#exact = -1
    const at = found.findIndex(({ item, sheet }) => sheet === start && sheet === this.#sheet && item === this.#selected)
    const next = at < 0 ? Math.max(0, found.findIndex(({ sheet }) => sheet >= start)) : (at + by + found.length) % found.length
    const { item, sheet } = found[next]!
    if (sheet !== this.#sheet) this.#openSheet(sheet)
    this.#go(item)
    $("found").textContent = `${(next + 1).toLocaleString("en")} of ${found.length.toLocaleString("en")}`
  }

  #leave() {
    this.#view.hovered = undefined
    this.#tooltip.hide()
    this.#view.draw()
  }

  #hover(x: number, y: number, { clientX, clientY }: PointerEvent) {
    const view = this.#view
    const item = view.itemAt(x, y)
    const lane = view.laneAt(x, y)
    if (item !== view.hovered) {
      view.hovered = item
      view.draw()
    }
    view.canvas.classList.toggle("over", item !== undefined)
    if (item !== undefined) this.#tooltip.show(this.#drawing.scene.titleOf(item), this.#drawing.scene.factsOf(item), clientX, clientY)
    else if (lane !== undefined) this.#tooltip.show(lane.hint, [], clientX, clientY)
    else this.#tooltip.hide()
  }

  #listenToTools() {
    const on = (id: string, does: () => void) => $(id).addEventListener("click", does)
    on("in", () => this.#zoom(1.5))
    on("out", () => this.#zoom(1 / 1.5))
    on("fit", () => this.#port.fit())
    on("help", () => this.#help())
    on("focus", () => this.#narrow(!this.#isNarrow))
    on("order", () => this.#nextOrder())
    on("time", () => this.#toggleTime())
    const search = $<HTMLInputElement>("search")
    search.addEventListener("input", () => this.#find(search.value))
    search.addEventListener("keydown", (event) => {
      if (event.key === "Enter") this.#nextFound(event.shiftKey ? -1 : 1)
      else if (event.key === "Escape") this.#view.canvas.focus()
    })
    $("tools").addEventListener("submit", (event) => event.preventDefault())
    $("filter").addEventListener("input", () => this.#listSheets())
  }

  #toggleTime() {
    this.#port.isByTime = !this.#port.isByTime
    $("time").setAttribute("aria-pressed", String(this.#port.isByTime))
  }

  #listenToKeys() {
    const port = this.#port
    const actions: Readonly<Record<string, () => void>> = {
      ArrowLeft: () => port.pan(80, 0),
      ArrowRight: () => port.pan(-80, 0),
      ArrowUp: () => port.pan(0, 60),
      ArrowDown: () => port.pan(0, -60),
      "+": () => this.#zoom(1.5),
      "=": () => this.#zoom(1.5),
      "-": () => this.#zoom(1 / 1.5),
      "0": () => port.fit(),
      n: () => this.#step(this.#scene.marked, 1),
      p: () => this.#step(this.#scene.marked, -1),
      N: () => this.#stepSheet(1),
      P: () => this.#stepSheet(-1),
      ".": () => this.#step(this.#scene.items, 1),
      ",": () => this.#step(this.#scene.items, -1),
      Enter: () => this.#select(this.#current === this.#selected ? undefined : this.#current),
      " ": () => this.#select(this.#current === this.#selected ? undefined : this.#current),
      Escape: () => this.#select(undefined),
      o: () => this.#nextOrder(),
      c: () => this.#narrow(!this.#isNarrow),
      t: () => this.#toggleTime(),
      "/": () => $("search").focus(),
      "?": () => this.#help()
    }
    addEventListener("keydown", (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return
      const target = event.target as HTMLElement
      if (target instanceof HTMLInputElement || target.closest("dialog") !== null) return
      // Buttons and summaries have their own Enter and Space, and whatever scrolls has its own arrows.
      if (target.matches("button, summary") && (event.key === "Enter" || event.key === " ")) return
      if (target.closest("nav, aside, #report") !== null && event.key.startsWith("Arrow")) return
      const action = actions[event.key]
      if (action === undefined) return
      event.preventDefault()
      action()
    })
  }

  #help() {
    const dialog = $<HTMLDialogElement>("keys")
    const close = element("button", {}, "Close")
    close.addEventListener("click", () => dialog.close())
    dialog.replaceChildren(
      element("h2", {}, "Keys"),
      element("dl", {}, ...keys.flatMap(([key, does]) => [element("dt", {}, key), element("dd", {}, does)])),
      close
    )
    dialog.showModal()
  }
}

read().then((picture) => {
  showReport(picture, $("report"))
  if (picture.sheets.length > 0) new Page(picture)
  else {
    document.body.classList.add("empty")
    $("reason").textContent = "This result has no diagram."
  }
  document.documentElement.dataset["ready"] = "true"
}, (error: unknown) => {
  $("reason").textContent = `This page cannot be shown: ${error}. It needs a browser of 2023 or later.`
})
