import { ApiVersions } from '@quorate/kafka-protocol/messages'
import { frameOf } from './connection.ts'
import { Batches, fetchFrame, firstPositions } from './healthy.ts'

const repeated = (frame: Buffer, length: number): Buffer => Buffer.concat(Array.from({ length }, () => frame))
const produce = Buffer.concat(
  new Batches(500_000).frame({ topic: 'absent', producerId: 0, sequence: 0, acks: -1 }),
)
const longPoll = fetchFrame('idle', firstPositions(), { maxWaitMs: 3_600_000 })
const hugeSize = Buffer.from('06000000', 'hex')

/** Clients that write these bytes, and then neither write nor read. */
export const unhealthyClients: Readonly<Record<string, { readonly count: number; readonly bytes: Buffer }>> =
  {
    'stops in the middle of a request': { count: 100, bytes: produce.subarray(0, 100_000) },
    'stops at the start of a request of 96 MiB': {
      count: 5,
      bytes: Buffer.concat([hugeSize, Buffer.alloc(100_000)]),
    },
    'never reads its records': { count: 20, bytes: repeated(fetchFrame('backlog', firstPositions()), 64) },
    'pipelines small requests behind a long poll': {
      count: 25,
      bytes: Buffer.concat([longPoll, repeated(frameOf(ApiVersions, 0, {}), 4_500)]),
    },
    'pipelines batches behind a long poll': {
      count: 10,
      bytes: Buffer.concat([longPoll, repeated(produce, 2)]),
    },
    'waits for more records than there are': {
      count: 10,
      bytes: fetchFrame('backlog', firstPositions(), { minBytes: 50 * 2 ** 20, maxWaitMs: 3_600_000 }),
    },
  }
