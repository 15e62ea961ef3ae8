/** A client that keeps its keys in memory, for tests. */
import type { Client } from "lockstep/client"

const unused = () => Promise.reject(new Error("not used"))
const values = new Map<string, string>()

export const inMemory: Client = {
  get: async (key) => values.get(key) ?? null,
  put: async (key, value) => void values.set(key, value),
  delete: async (key) => values.delete(key),
  append: unused,
  cas: unused,
  swap: unused,
  lock: unused,
  close: async () => values.clear()
}
