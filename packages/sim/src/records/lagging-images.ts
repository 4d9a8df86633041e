import { brokers } from '../brokers/brokers.ts'
import type { Application, ApplicationOptions } from '../cluster/application.ts'
import { commandTimeoutOf } from '../store/open-on-host.ts'
import { settle } from './power-cuts.ts'
import { RecordPlane } from './record-plane.ts'

const rounds = 3

/**
 * Brokers with records that restart under load, often without their partitions, while metadata disks stall. The registration then
 * resolves at `commandTimeoutMs`, and the images still name the leaders from before the restart. Random faults almost never meet so.
 * The other replicas are intact, so not even an unclean election may lose a record.
 */
export function laggingImages(options: ApplicationOptions): Application {
  const { monitor, fetchTimeoutMs } = options
  const commandTimeoutMs = commandTimeoutOf(options)
  const plane = new RecordPlane(options, { hasFaults: false })
  const cluster = brokers(options, plane)
  return {
    ...cluster,
    async play(stage, random) {
      for (let round = 0; round < rounds; round++) {
        await settle({ cluster, stage })
        await stage.run(random.between(1.5, 3) * fetchTimeoutMs)
        const partitions = [...cluster.history.image!.partitions]
        const { leader, replicas } = random.pick(partitions)
        const id = leader >= 0 && random.chance(0.8) ? leader : random.pick(replicas)
        const hasCopies = partitions.every(({ isr }) => isr.some((other) => other !== id))
        if (hasCopies && random.chance(0.7)) plane.disks.toMount.set(id, plane.disks.newDisk())
        const { node } = plane.disks.members.get(id)!.host
        node.kill()
        await node.start()
        // An earlier stall would hold up the barrier that precedes the registration.
        await stage.run(cluster.sessionTimeoutMs, () =>
          cluster.runningBrokers().some((one) => one.host.node === node && one.hasSentRegistration),
        )
        for (const { host } of plane.disks.running()) {
          if (host.node !== node && random.chance(0.25)) continue
          stage.traceFault(host.node.id, 'image lags')
          monitor.reach.imagesStalled += 1
          host.node.disk.stall(random.between(0.9, 2) * commandTimeoutMs)
        }
        await stage.run(2 * commandTimeoutMs)
      }
      await settle({ cluster, stage })
    },
  }
}
