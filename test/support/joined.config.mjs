/** For `rolldown -c`: the command line as tests start it (Program.ts). What it starts itself runs the sources. */
import { nodeUnseen, places } from "../../rolldown.config.mjs"

export default {
  input: "cli/main.ts",
  platform: "node",
  external: ["z3-solver"],
  plugins: [places("."), nodeUnseen],
  output: { chunkFileNames: "[name].js", keepNames: true }
}
