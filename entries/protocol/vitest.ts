/** `lockstep/protocol/vitest` exports no name. The import adds the matcher `toHold` to vitest. */
import "../../src/node.ts"
import "../../check/tools/protocol/vitest.ts"
