export interface Heading {
  readonly depth: number
  readonly id: string
  readonly text: string
}

/** The content of a page, without the navigation around it. */
export interface Article {
  readonly kind: "prose" | "source"
  readonly title: string
  readonly html: string
  readonly headings: ReadonlyArray<Heading>
}
