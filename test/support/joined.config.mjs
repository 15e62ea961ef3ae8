/** For `rolldown -c`: the command line as tests start it (Program.ts). What it starts itself runs the sources. */
import { nodeUnseen, places } from "../../rolldown.config.mjs"

/** A user's model must get the bundled checker, as in the package, and not the sources. */
const bundledChecker = {
  name: "bundled-checker",
  renderChunk: (code) => code.replace('"../linearizability.ts"', 'new URL("linearizability.js", import.meta.url)')
}

export default {
  input: ["cli/main.ts", "cli/linearizability.ts"],
  platform: "node",
  external: ["z3-solver"],
  plugins: [places("."), bundledChecker, nodeUnseen],
  output: { chunkFileNames: "[name].js", keepNames: true }
}
