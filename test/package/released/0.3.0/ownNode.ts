/** A test double of a node, with each function written out. */
import type { Node } from "lockstep/replica"

const unused = (): never => {
  throw new Error("not used")
}
let total = 0

export const counter: Node<number, number, number> = {
  id: "s1",
  submit: async (amount) => total += amount,
  read: async (query) => query(total),
  readWithContext: unused,
  readStale: unused,
  states: unused,
  leadership: unused,
  status: unused,
  addMember: unused,
  promoteMember: unused,
  removeMember: unused,
  transferLeadership: unused,
  canDeletePrevious: unused,
  stopped: unused,
  close: async () => {},
  [Symbol.asyncDispose]: async () => {}
}
