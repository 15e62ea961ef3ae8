import { render } from "preact"
import { App } from "./App.tsx"
import { open } from "./session/session.ts"

open({ text: "servers 3" })
render(<App />, document.getElementById("app")!)
document.documentElement.dataset["ready"] = ""
