export interface Queue {
  readonly enqueue: (job: string) => Promise<void>
  readonly claim: () => Promise<string | null>
}

/** A job queue in memory. With the race, a second worker can see a job before the first has removed it. */
export const startQueue = ({ hasRace }: { readonly hasRace: boolean }): Queue => {
  let ready: ReadonlyArray<string> = []
  return {
    enqueue: async (job) => void (ready = [job, ...ready]),
    claim: async () => {
      const [job = null] = ready
      if (hasRace) await new Promise((resolve) => setTimeout(resolve))
      ready = ready.filter((other) => other !== job)
      return job
    }
  }
}
