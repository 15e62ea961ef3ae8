/**
 * The options of a test that takes about a second or more: `test("…", long, () => …)`. `npm test` leaves such tests
 * out, and `just test --long` runs them. That recipe finds their files by the import of this one.
 */
export const long = { tags: "long" }
