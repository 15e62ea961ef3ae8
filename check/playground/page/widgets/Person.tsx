import type { JSX } from "preact"

/** The figure of a client, for an SVG. It is 62 wide, and reaches from 33 above its origin to 36 below. */
export const Person = (): JSX.Element => (
  <g class="person">
    <circle cy={-16} r={17} />
    <path d="M-31 36a31 31 0 0 1 62 0z" />
  </g>
)

/** The figure of a client, among HTML. */
export const PersonIcon = (): JSX.Element => (
  <svg class="person-icon" viewBox="-35 -34 70 70" aria-hidden="true">
    <Person />
  </svg>
)
