import type { Assignment } from '../assignors/assignor.ts'
import type { ValueOf } from './records.ts'

/** The member epochs with a special meaning in a heartbeat. */
export const Epoch = { join: 0, leave: -1, staticLeave: -2 } as const

/** `unrevoked`: it must give up partitions. `unreleased`: it waits for partitions that others must give up. */
export const MemberState = { stable: 0, unrevoked: 1, unreleased: 2 } as const

/** Partitions by topic id, each with the member epoch in which it was assigned (KIP-1251). No inner map is empty. */
export type Held = ReadonlyMap<string, ReadonlyMap<number, number>>

/** Partitions as they are in requests and records. */
export type PartitionList = readonly { readonly topicId: string; readonly partitions: readonly number[] }[]

/** What a member declares about itself. Its topic names are sorted and distinct. */
export type Profile = ValueOf<'member'>

/** How far a member has come towards its target. It owns both `assigned` and `revoking`. */
export interface Current {
  readonly epoch: number
  readonly previousEpoch: number
  readonly state: number
  readonly assigned: Held
  readonly revoking: Held
}

export const nothing: ReadonlyMap<string, never> = new Map<string, never>()

export const blankProfile: Profile = {
  instanceId: null,
  rackId: null,
  clientId: '',
  clientHost: '',
  topicNames: [],
  regex: null,
  rebalanceTimeoutMs: -1,
  assignor: null,
}

export const unassigned: Current = {
  epoch: Epoch.join,
  previousEpoch: Epoch.join,
  state: MemberState.stable,
  assigned: nothing,
  revoking: nothing,
}

/** A member of a KIP-848 group. Only its group changes `profile`, `target` and `current`. */
export class Member {
  readonly memberId: string
  profile = blankProfile
  target: Assignment = nothing
  current = unassigned
  sessionDeadlineMs = Infinity
  /** When it is removed unless it has given up `current.revoking`. */
  revocationDeadlineMs = Infinity

  constructor(memberId: string) {
    this.memberId = memberId
  }

  get instanceId(): string | null {
    return this.profile.instanceId
  }
}

export function listOfHeld(held: Held): ValueOf<'current'>['assigned'] {
  return Array.from(held, ([topicId, epochs]) => {
    const partitions = [...epochs.keys()].toSorted((a, b) => a - b)
    return { topicId, partitions, assignmentEpochs: partitions.map((partition) => epochs.get(partition)!) }
  })
}

export function listOfTarget(target: Assignment): ValueOf<'target'>['topics'] {
  return Array.from(target, ([topicId, partitions]) => ({ topicId, partitions: [...partitions] }))
}

export function restoreCurrent(stored: ValueOf<'current'>): Current {
  const heldOf = (list: typeof stored.assigned): Held =>
    new Map(
      list.map(({ topicId, partitions, assignmentEpochs }) => [
        topicId,
        new Map(partitions.map((partition, index) => [partition, assignmentEpochs?.[index] ?? stored.epoch])),
      ]),
    )
  return { ...stored, assigned: heldOf(stored.assigned), revoking: heldOf(stored.revoking) }
}
