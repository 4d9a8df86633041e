import type { ConsumerGroup, ConsumerGroupState } from './consumer-group.ts'
import type { ConsumerStep } from './context.ts'
import { listOfHeld, listOfTarget, type PartitionList, type Profile } from './member.ts'
import { assignorOf } from './reconcile.ts'

export interface ConsumerGroupDescription {
  readonly groupState: ConsumerGroupState
  readonly groupEpoch: number
  readonly assignmentEpoch: number
  readonly assignorName: string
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
    members: Array.from(group.members.values(), ({ memberId, profile, current, target }) => ({
      ...profile,
      memberId,
      memberEpoch: current.epoch,
      assigned: listOfHeld(current.assigned),
      target: listOfTarget(target),
    })),
  }
}
