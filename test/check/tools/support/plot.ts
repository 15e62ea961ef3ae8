/** Line charts as SVG: panels beside each other, and one legend for all. */

export interface Axis {
  readonly title: string
  /** The first and the last tick are where the axis begins and ends. */
  readonly ticks: ReadonlyArray<number>
  readonly scale: "linear" | "logarithmic"
}

export interface Curve {
  /** Curves of one name have one entry in the legend. */
  readonly name: string
  readonly points: ReadonlyArray<readonly [x: number, y: number]>
  readonly colour: string
}

export interface Panel {
  readonly title: string
  readonly across: Axis
  readonly up: Axis
  readonly curves: ReadonlyArray<Curve>
}

const inner = { width: 320, height: 240 }
const margin = { left: 76, right: 24, top: 44, bottom: 60 }
/** Of the legend. */
const entryWidth = { min: 110, max: 170 }
const outer = { width: margin.left + inner.width + margin.right, height: margin.top + inner.height + margin.bottom }

/** Where a value is between the ends of its axis, from 0 to 1; what is beyond them is at the end. */
const along = ({ scale, ticks }: Axis, value: number): number => {
  const measure = scale === "linear" ? (v: number) => v : Math.log
  const [first, last] = [measure(ticks[0]!), measure(ticks.at(-1)!)]
  return Math.min(1, Math.max(0, (measure(value) - first) / (last - first)))
}

const text = (x: number, y: number, anchor: "start" | "middle" | "end", content: string, more = ""): string =>
  `<text x="${x.toFixed(1)}" y="${y.toFixed(1)}" text-anchor="${anchor}"${more}>${content}</text>`

const panel = ({ across, curves, title, up }: Panel, left: number): ReadonlyArray<string> => {
  const x = (value: number) => left + margin.left + inner.width * along(across, value)
  const y = (value: number) => margin.top + inner.height * (1 - along(up, value))
  const middle = margin.top + inner.height / 2
  return [
    text(left + margin.left + inner.width / 2, margin.top - 14, "middle", title, ` font-weight="bold"`),
    ...up.ticks.map((tick) =>
      `<path d="M${left + margin.left} ${y(tick).toFixed(1)}h${inner.width}" stroke="#ddd"/>`
      + text(left + margin.left - 8, y(tick) + 4, "end", tick.toLocaleString("en"))
    ),
    ...across.ticks.map((tick) =>
      `<path d="M${x(tick).toFixed(1)} ${margin.top}v${inner.height}" stroke="#eee"/>`
      + text(x(tick), margin.top + inner.height + 18, "middle", tick.toLocaleString("en"))
    ),
    text(left + margin.left + inner.width / 2, margin.top + inner.height + 40, "middle", across.title),
    text(left + 16, middle, "middle", up.title, ` transform="rotate(-90 ${left + 16} ${middle})"`),
    ...curves.map(({ colour, points }) =>
      `<polyline fill="none" stroke="${colour}" stroke-width="2" points="${
        points.map(([a, b]) => `${x(a).toFixed(1)},${y(b).toFixed(1)}`).join(" ")
      }"/>`
    )
  ]
}

/** `title` is for those who can't see the picture. */
export const chart = (title: string, panels: ReadonlyArray<Panel>): string => {
  const legend = [...new Map(panels.flatMap(({ curves }) => curves).map((curve) => [curve.name, curve])).values()]
  const width = panels.length * outer.width
  // As many lines of the legend as its entries need.
  const inLine = Math.min(legend.length, Math.floor((width - margin.left) / entryWidth.min))
  const entry = Math.min(entryWidth.max, (width - margin.left) / inLine)
  const height = outer.height + 10 + 20 * Math.ceil(legend.length / inLine)
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}"`
    + ` font-family="sans-serif" font-size="13" fill="#222">`,
    `<title>${title}</title>`,
    `<rect width="${width}" height="${height}" fill="white"/>`,
    ...panels.flatMap((one, n) => panel(one, n * outer.width)),
    ...legend.flatMap(({ colour, name }, n) => {
      const left = margin.left + n % inLine * entry
      const top = outer.height + 20 * Math.floor(n / inLine)
      return [
        `<path d="M${left.toFixed(1)} ${top + 8}h28" stroke="${colour}" stroke-width="3"/>`,
        text(left + 36, top + 12, "start", name)
      ]
    }),
    "</svg>",
    ""
  ].join("\n")
}
