/** Records the renames of this process, and its fsyncs of directories, until the test ends. The real calls still run. */
import fs from "node:fs"
import { syncBuiltinESMExports } from "node:module"
import { onTestFinished, vi } from "vitest"

/** The result gets a line `rename TARGET` or `fsync DIRECTORY` when such a call has completed. */
export const recordDirectorySyncs = (): ReadonlyArray<string> => {
  const calls: Array<string> = []
  const paths = new Map<number, string>()
  const { fsyncSync, openSync, promises: { open, rename } } = fs
  const synced = (fd: number): void => void (fs.fstatSync(fd).isDirectory() && calls.push(`fsync ${paths.get(fd)}`))
  const spies = [
    vi.spyOn(fs, "openSync").mockImplementation((path, ...rest) => {
      const fd = openSync(path, ...rest)
      paths.set(fd, String(path))
      return fd
    }),
    vi.spyOn(fs, "fsyncSync").mockImplementation((fd) => (fsyncSync(fd), synced(fd))),
    vi.spyOn(fs.promises, "open").mockImplementation(async (path, ...rest) => {
      const handle = await open(path, ...rest)
      const sync = handle.sync.bind(handle)
      paths.set(handle.fd, String(path))
      return Object.assign(handle, { sync: () => sync().then(() => synced(handle.fd)) })
    }),
    vi.spyOn(fs.promises, "rename").mockImplementation(async (from, to) => {
      await rename(from, to)
      calls.push(`rename ${to}`)
    })
  ]
  syncBuiltinESMExports()
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore()
    syncBuiltinESMExports()
  })
  return calls
}
