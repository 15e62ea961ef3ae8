/** Each way to read a clock, with its name in messages. `explore` must refuse each, and `simulate` must find each. */
const { Now } = Temporal
const utc = new Intl.DateTimeFormat("en-CA", { timeZone: "UTC" })
class Subformat extends Intl.DateTimeFormat {}

export const clockReads: ReadonlyArray<readonly [name: string, read: () => unknown]> = [
  ["Date.now()", () => Date.now()],
  ["new Date()", () => new Date()],
  ["new Date()", () => new (class extends Date {})()],
  ["Date()", () => Date()],
  ["performance.now()", () => performance.now()],
  ["process.hrtime()", () => process.hrtime()],
  ["process.hrtime()", () => process.hrtime([1, 5])],
  ["process.hrtime.bigint()", () => process.hrtime.bigint()],
  ["process.uptime()", () => process.uptime()],
  ...Object.getOwnPropertyNames(Now).filter((name) => name !== "timeZoneId")
    .map((name) => [`Temporal.Now.${name}()`, () => Now[name]()] as const),
  ["Temporal.Now.plainDateISO()", () => Temporal.Now.plainDateISO("UTC")],
  ["format() without a date", () => utc.format()],
  ["format() without a date", () => utc.format(undefined)],
  ["format() without a date", () => Intl.DateTimeFormat().format()],
  ["format() without a date", () => new Subformat().format()],
  ["formatToParts() without a date", () => JSON.stringify(utc.formatToParts())]
]

/** The same built-ins, used without a clock. Each function returns true. */
export const withoutClock: ReadonlyArray<readonly [name: string, use: () => boolean]> = [
  ["a Temporal date", () => Temporal.PlainDate.from("2027-01-31").add({ days: 1 }).toString() === "2027-02-01"],
  ["Temporal.Now.timeZoneId()", () => Temporal.Now.timeZoneId() !== ""],
  ["a format of a time", () => utc.format(86_400_000) === "1970-01-02"],
  ["a format of 0", () => utc.format(0) === "1970-01-01" && utc.formatToParts(0)[0]!.value === "1970"],
  ["a format as a callback", () => [new Date(0)].map(utc.format)[0] === "1970-01-01"],
  ["toLocaleDateString", () => new Date(0).toLocaleDateString("en-CA", { timeZone: "UTC" }) === "1970-01-01"],
  ["the other functions of Date", () => Date.UTC(1970) === Date.parse("1970-01-01") && new Date(0) instanceof Date],
  ["a subclass of Date", () =>
    new (class extends Date {
      isEpoch = (): boolean => this.getTime() === 0
      isOwn(): boolean {
        return this.isEpoch()
      }
    })(0).isOwn()]
]

/** The built-ins that a checker replaces, and must put back. */
export const installedClocks = (): ReadonlyArray<unknown> => [
  [Date, Date.now, performance.now, process.hrtime, process.hrtime.bigint, process.uptime],
  Object.getOwnPropertyDescriptors(Now),
  Object.getOwnPropertyDescriptors(Intl.DateTimeFormat.prototype)
]
