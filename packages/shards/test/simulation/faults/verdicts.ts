import { Refusal } from '@quorate/store'
import type { Faults } from '../../../../broker/test/shards/simulation/faults/fault.ts'
import type { Context } from '../context.ts'

/** It ends by itself, so that a server also returns between the two reports. Clients still get through. */
function refuse({ system, random }: Context, rule: (from: number, to: number) => boolean): void {
  system.cluster.clock.setTimer(random.between(0, random.pick([400, 4_000])), system.firewall.refuse(rule))
}

/** Live servers that seem dead. */
export const verdicts: Faults<Context> = {
  refuseServer: (context, { machine }) => refuse(context, (_, to) => to === machine),
  refuseAll: (context) => refuse(context, () => true),
  feignDeath(context, { machine }) {
    const { cluster } = context.system
    refuse(context, (_, to) => to === machine)
    cluster.cutOff(machine)
    const reconnect = (): unknown => cluster.processes.has(machine) && cluster.reconnect(machine)
    cluster.clock.setTimer(context.random.between(0, 3_000), reconnect)
  },
  /** The controller fences a server that every peer can reach, and the server does not learn of it. */
  async wrongVerdict({ run, system: { cluster }, profile }, { id, machine }) {
    const reporter = [...cluster.image.brokers].find(({ brokerId }) => brokerId !== id)!
    const peerEpoch = cluster.image.brokers.get(id)?.brokerEpoch
    if (!profile.watching.watchesPeers || peerEpoch === undefined) return
    cluster.cutOff(machine)
    const report = { brokerId: reporter.brokerId, brokerEpoch: reporter.brokerEpoch, peerId: id, peerEpoch }
    const { reportUnreachable } = cluster.process(1).store.attempt
    await run.settle(
      reportUnreachable(report).then(
        async (first) => first instanceof Refusal || reportUnreachable({ ...report, ...first }),
      ),
    )
  },
}
