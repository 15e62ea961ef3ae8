const given = process.env["LOCKSTEP_SEED"] || "1"
if (!/^\d{1,9}$/.test(given)) throw new Error(`LOCKSTEP_SEED=${given}: expected at most nine digits, such as 20260131`)

/** The seed of every property that has none of its own, and of `Math.random`. */
export const seed: number = Number(given)
