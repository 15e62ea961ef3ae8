// A compare-and-set that answers false claims that the register held another value. No step of a transaction says that,
// so the checker takes it for aborted. Here the claim is proved from real time alone, where that is possible.
import { ABORTED, COMMITTED, OPEN, WRITE } from "./Transactions.ts";
import type { Transactions } from "./Transactions.ts";

/** The first of the mismatches (rows of aborted compare-and-sets) whose register may have held the expected value. */
export const unprovenMismatch = (history: Transactions, mismatches: ReadonlyArray<number>): number | undefined => {
  if (mismatches.length === 0) return undefined;
  const { calls, hasRealTime, initial, keyCount, keys, kinds, length, outcomes, returns, starts, values } = history;
  const writers = new Map<string, Array<number>>();
  const committed = Array.from({ length: keyCount }, (): Array<number> => []);
  for (let t = 0; t < length; t++) {
    for (let i = starts.at(t); i < history.endOf(t); i++) {
      if (kinds.at(i) !== WRITE || outcomes.at(t) === ABORTED) continue;
      const name = `${keys.at(i)} ${values.at(i)}`;
      if (writers.get(name)?.push(t) === undefined) writers.set(name, [t]);
      if (outcomes.at(t) === COMMITTED) committed[keys.at(i)]!.push(t);
    }
  }
  // For each key and each committed write, in the order of returns: the latest call of a write that has returned.
  const latestCalls = committed.map((rows) => {
    let latest = 0;
    return rows.sort((a, b) => returns.at(a) - returns.at(b)).map((t) => (latest = Math.max(latest, calls.at(t))));
  });

  /** Was every write of the value either not yet invoked at this time, or overwritten? */
  const isOtherAt = (key: number, value: number, time: number): boolean => {
    const rows = committed[key]!;
    let [low, high] = [0, rows.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (returns.at(rows[middle]!) < time) low = middle + 1;
      else high = middle;
    }
    const latest = hasRealTime ? latestCalls[key]![low - 1] ?? 0 : 0;
    const isAbsent = (t: number): boolean =>
      hasRealTime && (calls.at(t) > time || (outcomes.at(t) !== OPEN && returns.at(t) < latest));
    return (value !== initial || latest > 0) && (writers.get(`${key} ${value}`) ?? []).every(isAbsent);
  };

  return mismatches.find((t) => {
    const [key, expected] = [keys.at(starts.at(t)), values.at(starts.at(t))];
    return !isOtherAt(key, expected, calls.at(t)) && !isOtherAt(key, expected, returns.at(t));
  });
};
