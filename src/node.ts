/**
 * The Node.js version check, imported first by every entry point that needs it. An unsupported version gets a one-line
 * error, instead of a later failure or a false pass.
 */
const oldest = 26

if (parseInt(process.versions.node) < oldest)
  throw new Error(`Lockstep needs Node ${oldest} or newer, and this is Node ${process.versions.node}`)

export {}
