/**
 * The servers of a user's state machine add its name to the name of their cluster, on disk and in the handshake. Every
 * release compares cluster names in both places, so even a release that knows no machines refuses their data and calls.
 */

/** The cluster of a server that has no cluster file. No cluster file can have this name. */
export const noCluster = ""

/** `machine`: absent for the key-value store. */
export const qualifiedName = (cluster: string, machine: string | undefined): string =>
  machine === undefined ? cluster : `${cluster} (machine ${machine})`

/** The inverse of `qualifiedName`. */
export const namesIn = (qualified: string): { readonly cluster: string; readonly machine?: string } => {
  const [, cluster, machine] = /^(.*?) \(machine (.+)\)$/s.exec(qualified) ?? []
  return cluster === undefined || machine === undefined ? { cluster: qualified } : { cluster, machine }
}

export const machineText = (machine: string | undefined): string =>
  machine === undefined ? "the key-value store" : `the machine ${JSON.stringify(machine)}`
