/** Brings a follower to the position of the local replica, or the local replica to that of a follower. */
import { errorCode } from '@quorate/base'
import { within } from '@quorate/base/internal'
import { comparePositions, isSame, type Position, sequenceOf } from '../format/position.ts'
import { Pace } from '../protocol/pace.ts'
import type { ReplicaEnd } from '../protocol/replication-apis.ts'
import type { Replica, ReplicaPorts } from '../replica/replica.ts'

/** A slow step continues at its receiver, and its repetition gets its response. Ten minutes of them end the attempt. */
const maxAttempts = 20
/** A local step waits as long for a call that holds the replica. */
const maxLocalMs = 600_000
const late = Symbol('late')
const gainIntervalMs = 60_000
/** So few groups are sent while the writes pause. */
const fewGroups = 8

/** The two replicas of one write or copy. */
export interface Link {
  readonly replica: Replica
  readonly there: ReplicaEnd
  /** No local step begins after it has aborted. */
  readonly signal: AbortSignal
}

/** Runs a task of a copy under the local replica's lock. The limit ends only the copy, which frees its place for other shards. */
export async function locally<Result>(
  { replica, signal }: Link,
  { clock }: ReplicaPorts,
  maxWaitMs: number,
  task: () => Promise<Result>,
): Promise<Result> {
  const running = replica.locked(() => {
    signal.throwIfAborted()
    return task()
  })
  const result = await within(clock, maxWaitMs, running, late)
  if (result === late) throw new Error(`a call of the leader's storage has not ended within ${maxWaitMs} ms`)
  return result
}

/** Moves a sink from the position `at` towards its source. */
export class CatchUp {
  at: Position
  readonly #source: ReplicaEnd
  readonly #sink: ReplicaEnd
  readonly #ports: ReplicaPorts
  readonly #pace: Pace

  constructor(link: Link, sink: 'follower' | 'leader', at: Position, ports: ReplicaPorts) {
    const here: ReplicaEnd = (name, request) => {
      const askedMs = ports.clock.now()
      return locally(link, ports, maxLocalMs, () => {
        this.#pace.excuse(ports.clock.now() - askedMs)
        return link.replica.step(name, request)
      })
    }
    this.at = at
    this.#source = sink === 'follower' ? here : link.there
    this.#sink = sink === 'follower' ? link.there : here
    this.#ports = ports
    this.#pace = new Pace(ports.clock, ports.limits.pieceBytes)
  }

  /**
   * Sends recent groups, until the sink has a position that the source had during this call.
   *
   * @returns their number, or `undefined` if the source has none that follows the sink's position
   */
  async groups(): Promise<number | undefined> {
    const checkGain = this.#gainCheck()
    for (let count = 0; ;) {
      const previous = this.at
      const { groups, position } = await this.#pace.next(async (maxBytes) => {
        const found = await this.#source('groups', { after: previous, maxBytes })
        if (found.groups.length > 0) this.at = await this.#sink('append', { previous, groups: found.groups })
        return { ...found, bytes: { length: found.groups.reduce((sum, { length }) => sum + length, 0) } }
      })
      count += groups.length
      if (isSame(this.at, position)) return count
      if (comparePositions(this.at, previous) <= 0) return undefined
      checkGain(sequenceOf(position) - sequenceOf(this.at))
    }
  }

  /** Like `groups`. @throws if the source has dropped them */
  async remainingGroups(): Promise<number> {
    const count = await this.groups()
    if (count !== undefined) return count
    throw new Error(
      'the groups that the replica needs have left the memory: its snapshot or its disk is too slow for the rate of writes',
    )
  }

  /** Repeats `remainingGroups` while that shrinks what a pause of the writes would have to send. */
  async untilClose(): Promise<void> {
    for (let before = Infinity; ;) {
      const count = await this.remainingGroups()
      if (count <= fewGroups || count >= before) return
      before = count
    }
  }

  async snapshot(stream: string): Promise<void> {
    for (let index = 0, isLast = false; !isLast; index++) {
      const piece = await this.#pace.next(async (maxBytes) => {
        const taken = await this.#patiently(() => this.#source('take', { stream, index, maxBytes }))
        this.at = await this.#patiently(() =>
          this.#sink('put', { stream, index, ...taken, importedIn: null }),
        )
        return taken
      })
      isLast = piece.isLast
    }
  }

  /** A sink that is slightly slower than the writes would chase its source for hours, without a sign. */
  #gainCheck(): (gap: number) => void {
    const { clock } = this.#ports
    let before: { readonly gap: number; readonly atMs: number } | undefined
    return (gap) => {
      if (before !== undefined && clock.now() - before.atMs < gainIntervalMs) return
      if (before !== undefined && gap >= before.gap)
        throw new Error(
          `the replica is ${gap} groups behind, and applies them more slowly than the writes arrive`,
        )
      before = { gap, atMs: clock.now() }
    }
  }

  async #patiently<Response>(step: () => Promise<Response>): Promise<Response> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await step()
      } catch (err) {
        if (errorCode(err) !== 'RPC_TIMEOUT' || attempt === maxAttempts) throw err
        this.#ports.logger.info({ err }, 'a step of a snapshot is slow, and is requested again')
      }
    }
  }
}
