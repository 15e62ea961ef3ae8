import { expect, test } from "vitest"
import { passwordMask, urlProblem } from "../../../../check/tools/record/postgresUrl.ts"

test.for([
  "postgres://me:secret@db/test",
  "postgresql://me:se@cret@db:5433/test?sslmode=disable",
  "postgres:///test?host=/run/postgresql&password=se%23cret"
])("%s is accepted", (url) => {
  expect(urlProblem(url)).toBeUndefined()
})

test.for([
  "mysql://me:secret@db/test",
  "host=db password=secret",
  "postgres://me:12/secret@db/test",
  "postgres://me:12?secret@db/test",
  "postgres://me:12#secret@db/test",
  "postgres://me:a@secret/b@db/test",
  "postgres://me@db/test?password=a#secret",
  "postgres://me@db/test?password=a&secret=b",
  "postgres://me:secret/test",
  "postgres://me:secret@db/test?gssencmode=require",
  "postgres://me:secret@db/test?sslrootcert=system&sslmode=require"
])("%s is refused without being quoted", (url) => {
  expect(urlProblem(url)).toMatch(/^(?!.*secret)./)
})

test("every password is masked, encoded or not", () => {
  const mask = passwordMask("postgres://me:a%2Fb@c@db/test?password=d+e&sslpassword=f%ZZ", { PGPASSWORD: "g$h" })
  expect(mask("me a%2Fb@c a/b@c d+e d e f%ZZ g$h db")).toBe("me *** *** *** *** *** *** db")
  expect(passwordMask("postgres://me@db:5432/test", {})("me db 5432")).toBe("me db 5432")
})
