/** The one way into a replica's loop: clients, peers and timers put their inputs here. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Queue from "effect/Queue"
import type { Parcel } from "../Transport.ts"
import type { Input } from "./Loop.ts"

/** A producer waits while the mailbox holds this many inputs. */
const capacity = 4096

export class Mailbox<Request, Reply> {
  readonly #queue: Queue.Queue<Input<Request, Reply>>
  /** Whether the mailbox holds an input from `wake`. */
  #isAwake = false
  /** Answers an input that comes too late for the loop. */
  #refuse: (input: Input<Request, Reply>) => void = () => {}

  constructor(queue: Queue.Queue<Input<Request, Reply>>) {
    this.#queue = queue
  }

  put(input: Input<Request, Reply>): Effect.Effect<unknown> {
    return Queue.offer(this.#queue, input)
  }

  putParcels(parcels: ReadonlyArray<Parcel>): Effect.Effect<unknown> {
    return Queue.offerAll(this.#queue, parcels.map((parcel) => ({ type: "parcel" as const, parcel })))
  }

  /** Puts the input into the mailbox, synchronously if there is room, and waits for the answer that the input holds. */
  call<A>(input: Input<Request, Reply>, answer: Deferred.Deferred<A>): Effect.Effect<A> {
    if (Queue.offerUnsafe(this.#queue, input)) return Deferred.await(answer)
    return Effect.raceFirst(
      Effect.flatMap(Queue.offer(this.#queue, input), (isTaken) => {
        if (!isTaken) this.#refuse(input)
        return Deferred.await(answer)
      }),
      // A request that times out also stops waiting for room.
      Deferred.await(answer)
    )
  }

  /** Schedules a turn of the loop for pending work, without any new input. */
  readonly wake = (): void => {
    if (!this.#isAwake) this.#isAwake = Queue.offerUnsafe(this.#queue, { type: "apply" })
  }

  /** Waits for at least one input, and passes all inputs to `turn`. */
  take<A>(turn: (inputs: ReadonlyArray<Input<Request, Reply>>) => Effect.Effect<A>): Effect.Effect<A> {
    return Effect.flatMap(Queue.takeAll(this.#queue), (inputs) => {
      this.#isAwake = false
      return turn(inputs)
    })
  }

  /** Passes every remaining input, and every later one, to `refuse`. */
  close(refuse: (input: Input<Request, Reply>) => void): Effect.Effect<unknown> {
    this.#refuse = refuse
    return Effect.flatMap(Queue.clear(this.#queue), (late) => {
      for (const input of late) refuse(input)
      // Clearing the mailbox admits the inputs that waited for room.
      return late.length > 0 ? this.close(refuse) : Queue.shutdown(this.#queue)
    })
  }
}

export const makeMailbox = <Request, Reply>(): Effect.Effect<Mailbox<Request, Reply>> =>
  Effect.map(Queue.bounded<Input<Request, Reply>>(capacity), (queue) => new Mailbox(queue))
