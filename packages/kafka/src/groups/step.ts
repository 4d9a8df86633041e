import { MachineStep } from '../machine/machine.ts'
import type { RequestType, ResponseOf } from './events.ts'
import type { GroupRecord } from './records.ts'

/** One step of the group machine. */
export class Step extends MachineStep<GroupRecord, ResponseOf<RequestType>> {}
