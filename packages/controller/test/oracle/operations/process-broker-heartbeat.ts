import { Refusal } from '@quorate/store'
import type { Operation } from '../operation.ts'

const unknown = { isCaughtUp: false, isFenced: true, shouldShutDown: false }

export const processBrokerHeartbeat: Operation = {
  weight: 10,
  request({ image, random, offsets }) {
    const broker = random.pick([undefined, ...image.brokers])
    const heartbeat = {
      brokerId: broker?.brokerId ?? random.upTo(8),
      brokerEpoch: random.chance(0.03) ? -1 : (broker?.brokerEpoch ?? -1),
      currentMetadataOffset: random.chance(0.7) ? offsets.at(-1) : random.pick(offsets),
    }
    // That all have failed, Kafka cannot write down; with one that comes or leaves, it does so
    // before it knows of the directory.
    const { logDirs = [], inControlledShutdown = false, fenced = true } = broker ?? {}
    if (logDirs.length > 1 && !inControlledShutdown && !fenced && random.chance(0.05))
      return { ...heartbeat, offlineLogDirs: logDirs.slice(0, 1) }
    // Nobody changes his mind: Kafka would let him in again and take him for one who leaves, both at once.
    const wantShutDown = inControlledShutdown || random.chance(0.1)
    return { ...heartbeat, wantFence: random.chance(0.05), wantShutDown }
  },
  ours(controller, request: object) {
    const answer = controller.run('heartbeat', request)
    if (answer instanceof Refusal) return { errorCode: answer.code, ...unknown }
    // Kafka's response has no such field.
    const { sessionTimeoutMs: _, ...shared } = answer as Record<string, unknown>
    return { errorCode: 'NONE', ...shared }
  },
}
