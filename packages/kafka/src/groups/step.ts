import type { ClusterView } from '../consumer-groups/context.ts'
import { type Instant, MachineStep } from '../machine/machine.ts'
import type { Settings } from '../settings.ts'
import type { RequestType, ResponseOf } from './events.ts'
import type { GroupRecord } from './records.ts'

/** One step of the group machine. */
export class Step extends MachineStep<GroupRecord, ResponseOf<RequestType>> {
  readonly cluster: ClusterView

  constructor(settings: Settings, at: Instant, cluster: ClusterView) {
    super(settings, at)
    this.cluster = cluster
  }
}
