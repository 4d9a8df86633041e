import type { ConsumerGroup, ConsumerGroupState } from './consumer-group.ts'
import type { ConsumerStep } from './context.ts'
import { listOfHeld, listOfTarget, type PartitionList, type Profile } from './member.ts'
import { assignorOf } from './reconcile.ts'

export interface ConsumerGroupDescription {
  readonly groupState: ConsumerGroupState
  readonly groupEpoch: number
  readonly assignmentEpoch: number
  readonly assignorName: string
  /** The size of the members' profiles when they are encoded. In memory, members share their lists of names. */
  readonly profileBytes: number
  readonly members: readonly (Profile & {
    readonly memberId: string
    readonly memberEpoch: number
    readonly assigned: PartitionList
    readonly target: PartitionList
  })[]
}

export function describeConsumers(
  group: ConsumerGroup,
  { settings }: ConsumerStep,
): ConsumerGroupDescription {
  return {
    groupState: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: assignorOf(group, settings),
    profileBytes: group.profileBytes,
    members: Array.from(group.members.values(), ({ memberId, profile, current, target }) => ({
      ...profile,
      memberId,
      memberEpoch: current.epoch,
      assigned: listOfHeld(current.assigned),
      target: listOfTarget(target),
    })),
  }
}
