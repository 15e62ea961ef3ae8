/** Prometheus's text format. Each scrape builds its own text, so a series ends when its replica or follower is gone. */
import { bucketBounds } from "../Histogram.ts"
import type { Durations } from "../Histogram.ts"

export type Labels = Readonly<Record<string, string>>

const escaped = (value: string): string => value.replace(/[\\"]/g, "\\$&").replaceAll("\n", "\\n")

const sample = (name: string, labels: Labels, value: number): string => {
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`)
  return `lockstep_${name}${pairs.length === 0 ? "" : `{${pairs.join(",")}}`} ${value}`
}

/** Names are given without the prefix `lockstep_`. */
export class Exposition {
  /** The lines of each metric, which the format requires to be adjacent. */
  readonly #metrics = new Map<string, Array<string>>()

  gauge(name: string, help: string, value: number, labels: Labels = {}): void {
    this.#lines(name, "gauge", help).push(sample(name, labels, value))
  }

  counter(name: string, help: string, value: number, labels: Labels = {}): void {
    this.#lines(name, "counter", help).push(sample(name, labels, value))
  }

  histogram(name: string, help: string, { counts, sum }: Durations, labels: Labels = {}): void {
    const lines = this.#lines(name, "histogram", help)
    let total = 0
    for (const [bucket, count] of counts.entries()) {
      total += count
      lines.push(sample(`${name}_bucket`, { ...labels, le: String(bucketBounds[bucket] ?? "+Inf") }, total))
    }
    lines.push(sample(`${name}_sum`, labels, sum), sample(`${name}_count`, labels, total))
  }

  get text(): string {
    return `${[...this.#metrics.values()].flat().join("\n")}\n`
  }

  #lines(name: string, type: string, help: string): Array<string> {
    return this.#metrics.getOrInsertComputed(
      name,
      () => [`# HELP lockstep_${name} ${help}`, `# TYPE lockstep_${name} ${type}`]
    )
  }
}
