/**
 * The Node.js version check, imported first by every entry point that needs it. An unsupported version gets a one-line
 * error, instead of a later failure or a false pass.
 */
const [oldestMajor, oldestMinor] = [22, 19]

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number)
if (major < oldestMajor || (major === oldestMajor && minor < oldestMinor)) {
  throw new Error(
    `Lockstep needs Node ${oldestMajor}.${oldestMinor} or newer, and this is Node ${process.versions.node}`
  )
}

export {}
