/** Opens a file in the user's browser. */
import { spawn } from "node:child_process"
import { pathToFileURL } from "node:url"

/** The program that opens a URL, with its first arguments; none without a display. */
const opener = (): ReadonlyArray<string> => {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY } = process.env
  if (BROWSER) return [BROWSER]
  if (process.platform === "darwin") return ["open"]
  if (process.platform === "win32") return ["rundll32", "url.dll,FileProtocolHandler"]
  return DISPLAY || WAYLAND_DISPLAY ? ["xdg-open"] : []
}

/** Resolves to whether a browser started. A program that still runs after a second counts as one. */
export const openInBrowser = (file: string): Promise<boolean> =>
  new Promise((resolve) => {
    const [program, ...args] = opener()
    if (program === undefined) return resolve(false)
    const child = spawn(program, [...args, pathToFileURL(file).href], { detached: true, stdio: "ignore" })
    const timer = setTimeout(resolve, 1000, true)
    const end = (code: unknown): void => {
      clearTimeout(timer)
      resolve(code === 0)
    }
    child.on("error", end).on("exit", end).unref()
  })
