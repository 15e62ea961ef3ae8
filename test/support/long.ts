/**
 * The options of a test that takes about a second or more: `test("…", long, () => …)`. `npm test` leaves such tests
 * out, and `just test --long` runs them. That recipe finds their files by the import of this one.
 *
 * `test.concurrent` writes into its options, so it needs a copy. The object is frozen because all files of a process
 * share it, and their tests would become concurrent too.
 */
export const long = Object.freeze({ tags: "long" })
