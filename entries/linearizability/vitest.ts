/** `lockstep/linearizability/vitest` exports no name. The import adds the matcher `toBeLinearizable` to vitest. */
import "../../src/node.ts"
import "../../check/tools/linearizability/testing/vitest.ts"
