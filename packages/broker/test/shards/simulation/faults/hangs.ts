import type { Counters } from '../../counters.ts'
import type { FaultContext, Faults } from './fault.ts'

/** A hang often outlasts `maxLagMs`, and sometimes a session. It ends by itself, because an orderly stop waits for it. */
export function endHangLater({ system, random }: FaultContext, release: () => void): void {
  system.cluster.clock.setTimer(random.between(500, random.pick([3_000, 12_000])), release)
}

/** Disks that stop writing for a while, and lose nothing. */
export const hangs: Faults<FaultContext<Counters>> = {
  hangDisk: (context, { machine }) => endHangLater(context, context.system.hang(machine)),
}
