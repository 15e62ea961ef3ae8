import type * as api from "../engine/api.ts"

/** The project's functions, linked to the rules in force. */
export type Engine = typeof api
