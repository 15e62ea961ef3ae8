/** `node main.ts FILE` builds the playground: one HTML file whose Content-Security-Policy forbids every request. */
import { createHash } from "node:crypto"
import { globSync, writeFileSync } from "node:fs"
import { gzipSync } from "node:zlib"
import { jsonElement } from "../jsonElement.ts"
import { pack } from "../packedData.ts"
import { pageScript, read, root } from "./bundles.ts"
import { pageData } from "./pageData.ts"

const theme = "check/playground/page/theme.css"
const sheets = globSync("check/playground/page/*/**/*.css", { cwd: root }).toSorted()
const style = [theme, ...sheets].map(read).join("").replaceAll(/\/\*[^]*?\*\//g, "").replaceAll(/\n\s*/g, "\n")
  .replaceAll(/\s*([{};,]|:(?= ))\s*/g, "$1")

const licenses = ["LICENSE", "node_modules/{preact,acorn,@sveltejs/acorn-typescript}/LICENSE*"]
const notices = globSync(licenses, { cwd: root }).toSorted().map((file) => `${file}\n${read(file)}`).join("\n")

const [code, data] = await Promise.all([pageScript(), pageData()])
const script = code.replaceAll(/<(?=\/script|!--)/gi, "\\x3C")
const digest = createHash("sha256").update(script).digest("base64")
// The rules run from their text, which needs `unsafe-eval`. Workers start from blobs.
const policy = "default-src 'none'; base-uri 'none'; form-action 'none'; style-src 'unsafe-inline'; worker-src blob:; "
  + `script-src 'unsafe-eval' 'sha256-${digest}'`

writeFileSync(
  process.argv[2] ?? "playground.html",
  `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Lockstep Playground</title>
<style>${style}</style>
<noscript>The playground needs JavaScript.</noscript>
<div id="app"></div>
${jsonElement("opened", {})}
<script id="data" type="text/plain">${gzipSync(JSON.stringify(pack(data)), { level: 9 }).toString("base64")}</script>
<script type="module">${script}</script>
</html>
<!--
${notices}-->
`
)
