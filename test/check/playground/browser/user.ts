/** A user inside the page. Dispatching the clicks there is much faster than sending them from the test. */
import type { Page } from "playwright-core"

export const textOf = (page: Page): Promise<string> => page.innerText(".lesson-text")

export const choose = (page: Page, id: string): Promise<unknown> => page.selectOption(".lesson-picker select", id)

export const press = (page: Page, name: string): Promise<void> =>
  page.dispatchEvent(`button:has-text("${name}")`, "click")

export const reload = async (page: Page): Promise<void> => {
  await page.reload()
  await page.waitForSelector("html[data-ready]", { state: "attached" })
}

const createUser = () => {
  const all = (selector: string) => [...document.querySelectorAll<HTMLElement>(selector)]
  const one = (selector: string) => document.querySelector<HTMLTextAreaElement>(selector)
  const nextTask = () =>
    new Promise((done) => {
      const { port1, port2 } = new MessageChannel()
      port1.onmessage = done
      port2.postMessage(0)
    })
  const until = async (holds: () => unknown) => {
    while (!holds()) await nextTask()
  }
  const click = async (element: Element) => {
    element.dispatchEvent(new MouseEvent("click", { bubbles: true, cancelable: true }))
    await nextTask()
  }
  const press = (label: string) => click(all("button").find(({ textContent }) => textContent === label)!)
  const read = async (dialog: string) => {
    await press(dialog)
    await until(() => one(".share-text")?.value)
    const { value } = one(".share-text")!
    await click(one(".dialog-close")!)
    await until(() => !one(".share-text"))
    return value
  }
  const error = () => one(".error-line span")?.textContent

  return {
    scenarioText: () => read("Scenario text"),
    link: () => read("Link"),
    /** The state of each server, as a screen reader gets it. */
    screen: () => all(".area-middle [data-server]").map(({ ariaLabel }) => ariaLabel).join("\n"),

    /** Opens a scenario at its end, and gives the error line, if any. */
    paste: async (text: string) => {
      await press("Scenario text")
      one(".share-text")!.value = text
      one(".share-text")!.dispatchEvent(new Event("input"))
      await nextTask()
      await press("Open at the end")
      return error()
    },

    /** Follows a link, and gives the error line, if any. */
    follow: async (link: string) => {
      history.replaceState(null, "", "#")
      location.hash = new URL(link).hash
      await new Promise((done) => addEventListener("hashchange", done, { once: true }))
      await until(() => one("html[data-ready]"))
      return error()
    },

    /** Gives a command by the visible controls, and returns whether they have it. */
    give: async (command: string) => {
      if (command.startsWith("drop to ")) {
        const drop = `[data-command^="drop "][data-command*="->${command.slice(-2)}"]`
        const isOffered = one(drop)?.checkVisibility() === true
        while (one(drop)) await click(one(drop)!)
        return isOffered
      }
      // The page chooses the value of a write, the round of a heartbeat, and the order of a partition's sides.
      const plain = (line = "") =>
        line.replace(/^(propose \S+|heartbeat \S+).*/, "$1").replace("partition ", "").split(" | ").sort().join()
      const choices = [`.stage [data-server=${/s\d/.exec(command)?.[0]}]`, `[title="Client ${command.split(" ")[1]}"]`]
      for (const choice of all(choices.join())) await click(choice)
      if (command.startsWith("change ")) {
        await press("Members…")
        for (const row of all(".cluster-dialog > div")) {
          const stays = command.split(" to ")[1]!.includes(row.textContent.slice(0, 2))
          await click([...row.querySelectorAll("input")].at(stays ? 0 : -1)!)
        }
      }
      const button = all("[data-command], .model-step")
        .find((at) => plain(at.dataset.command ?? at.dataset.line) === plain(command) && at.checkVisibility())
      if (button !== undefined) await click(button)
      return button !== undefined
    },

    /** Spares the browser layout and painting. The page builds the same elements. */
    lookAway: () => void (document.body.style.display = "none"),

    /** Clicks on servers, commands and the timeline. Gives the first error line, if any. */
    clickAround: async (seed: number, clicks: number, undo: boolean) => {
      const random = () => (seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0) / 2 ** 32
      const pick = <A>(choices: Array<A>) => choices[Math.floor(random() * choices.length)]
      const enabled = "[data-command]:not([aria-disabled=true], :disabled)"
      for (let done = 0; done < clicks && !error(); done++) {
        if (undo && random() < 0.04) await click(pick(all(".timeline-column").slice(-4))!)
        const delivery = random() < 0.55 ? pick(all(`${enabled}[data-command^=deliver]`)) : undefined
        if (delivery === undefined && random() < 0.5) await click(pick(all("[data-server]"))!)
        // Each kind of command is equally likely, however many buttons it has.
        const kinds = Map.groupBy(all(enabled), ({ dataset }) => dataset.command!.split(" ")[0])
        await click(delivery ?? pick(pick([...kinds.values()])!)!)
      }
      return error()
    }
  }
}

type User = ReturnType<typeof createUser>

/** The user of this page. Each method runs in the page. */
export const userOf = async (page: Page): Promise<User> => {
  const handle = await page.evaluateHandle(createUser)
  return new Proxy({} as User, {
    get: (_, name) =>
      name === "then"
        ? undefined
        : (...args: Array<unknown>) => handle.evaluate((user, [name, args]) => user[name](...args), [name, args])
  })
}
