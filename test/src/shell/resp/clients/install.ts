/**
 * The third-party Redis clients that `Clients.slow.test.ts` runs: their list, locations and start commands.
 *
 *     node test/src/shell/resp/clients/install.ts
 *
 * installs the clients with those of their package managers that are available, into a directory shared by all
 * checkouts (`$REDIS_CLIENTS`, or one in the user's cache). ioredis comes with the dependencies.
 */
import { existsSync, mkdirSync } from "node:fs"
import { homedir } from "node:os"
import { join } from "node:path"
import { execFileSync } from "../../../../../check/tools/support/childProcess.ts"

const here = import.meta.dirname
const root = join(here, "../../../../..")
const folder = process.env.REDIS_CLIENTS
  ?? join(process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"), "lockstep/redis-clients")

const versions = {
  "node-redis": "6.4.0",
  "redis-py": "8.2.1",
  "go-redis": "9.24.1",
  redlock: "4.2.0",
  "redis-semaphore": "5.8.0",
  "rate-limiter-flexible": "11.6.2",
  "redlock-py": "1.0.8",
  pottery: "3.0.1",
  limits: "5.8.0",
  "django-redis": "7.0.0"
}

export interface RedisClient {
  readonly name: string
  /** What isn't there unless it is installed. */
  readonly needs: string
  /** Program and arguments, before those that the trial adds: port and mode. */
  readonly command: ReadonlyArray<string>
  /** Commands, each in the folder. */
  readonly install: ReadonlyArray<ReadonlyArray<string>>
  /** Makes the program of this checkout; each time, for another may have left its own. */
  readonly compile?: ReadonlyArray<string>
}

const java = (name: string, main: string): RedisClient => ({
  name,
  needs: join(folder, "java/lib"),
  command: ["java", "-cp", [join(folder, "java/classes"), join(folder, "java/lib/*")].join(":"), main],
  install: [
    [
      "mvn",
      "-q",
      "-B",
      "-f",
      join(here, "java/pom.xml"),
      "dependency:copy-dependencies",
      `-DoutputDirectory=${join(folder, "java/lib")}`
    ]
  ],
  compile: [
    "javac",
    "-encoding",
    "UTF-8",
    "-d",
    "java/classes",
    "-cp",
    "java/lib/*",
    join(here, "java/Trials.java"),
    join(here, `java/${main}.java`)
  ]
})

export const redisClients: ReadonlyArray<RedisClient> = [
  {
    name: "ioredis",
    needs: join(root, "node_modules/ioredis"),
    command: [process.execPath, join(here, "ioredis.mjs")],
    install: []
  },
  {
    name: "node-redis",
    needs: join(folder, "node_modules/redis"),
    command: [process.execPath, join(here, "node-redis.mjs")],
    install: [["npm", "install", "--prefix", ".", `redis@${versions["node-redis"]}`]]
  },
  {
    name: "redis-py",
    needs: join(folder, "python/bin/pip"),
    command: [join(folder, "python/bin/python"), join(here, "redis-py.py")],
    install: [
      ["python3", "-m", "venv", "python"],
      ["python/bin/pip", "install", "-q", `redis==${versions["redis-py"]}`]
    ]
  },
  {
    name: "go-redis",
    needs: join(folder, "go/go.sum"),
    command: [join(folder, "go/trials")],
    install: [
      ["mkdir", "-p", "go"],
      ["go", "-C", "go", "mod", "init", "trials"],
      ["go", "-C", "go", "get", `github.com/redis/go-redis/v9@v${versions["go-redis"]}`]
    ],
    compile: ["go", "-C", "go", "build", "-o", "trials", join(here, "go/main.go")]
  },
  java("jedis", "JedisTrials"),
  java("lettuce", "LettuceTrials")
]

/** Libraries for locks and for limits of rates, on clients from above. */
export const lockLibraries: ReadonlyArray<RedisClient> = [
  {
    name: "of npm",
    needs: join(folder, "node_modules/rate-limiter-flexible"),
    command: [process.execPath, join(here, "locks.mjs")],
    install: [[
      "npm",
      "install",
      "--prefix",
      ".",
      ...(["redlock", "redis-semaphore", "rate-limiter-flexible"] as const).map((name) => `${name}@${versions[name]}`)
    ]]
  },
  {
    name: "of PyPI",
    needs: join(folder, "python/bin/django-admin"),
    command: [join(folder, "python/bin/python"), join(here, "locks.py")],
    install: [
      [
        "python/bin/pip",
        "install",
        "-q",
        `redis==${versions["redis-py"]}`,
        `redlock-py==${versions["redlock-py"]}`,
        `pottery==${versions.pottery}`,
        `limits==${versions.limits}`,
        `django-redis==${versions["django-redis"]}`
      ]
    ]
  }
]

/** Where the clients for Node.js find their libraries. */
export const librariesOf = ({ name }: RedisClient): string => name === "ioredis" ? root : folder

const run = ([program, ...args]: ReadonlyArray<string>) =>
  execFileSync(program!, args, { cwd: folder, stdio: ["ignore", "ignore", "pipe"] })

/** Of a client that is there. */
export const compile = (client: RedisClient): void => {
  if (client.compile !== undefined) run(client.compile)
}

if (import.meta.main) {
  mkdirSync(folder, { recursive: true })
  for (const { install, name, needs } of [...redisClients, ...lockLibraries]) {
    try {
      if (!existsSync(needs)) install.forEach(run)
      console.log(`${name}: ${existsSync(needs) ? "is there" : "isn't there"}`)
    } catch (error) {
      console.log(`${name}: ${(error as Error).message.split("\n").slice(0, 2).join(": ")}`)
    }
  }
}
