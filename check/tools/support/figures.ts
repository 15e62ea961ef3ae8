/** How rows write figures. */
import { grouped } from "../pages/text.ts"

export { grouped }

export const numbers = ({ distinct, generated, depth }: { distinct: number; generated: number; depth: number }) =>
  `${grouped(distinct)} states, ${grouped(generated)} generated, depth ${depth}`
