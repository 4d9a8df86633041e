import { readFileSync, writeFileSync } from 'node:fs'
import type { BodyCodec } from '@quorate/transport'
import { silentLogger } from '@quorate/base'
import t from 'tap'
import {
  decodeAborts,
  decodeCheckpoint,
  encodeAborts,
  encodeCheckpoint,
} from '../src/records/partition/checkpoint.ts'
import { noProducers } from '../src/records/partition/producer-states.ts'
import { replicaFetchApi } from '../src/records/replication/replica-fetch-api.ts'
import type { BeginStamps } from '../src/stamps/stamper.ts'
import { withProcess } from '../src/stamps/stamps.ts'
import { decodeOwner } from '../src/records/storage/owner-record.ts'
import { claimStorage } from '../src/records/storage/ownership.ts'
import { emptyVolume } from './support/record-cluster.ts'

/** The bytes of a released format. `REWRITE=1` may create a fixture, but a released one never changes. */
function fixture(name: string, current: Uint8Array, format = 1): Buffer {
  const file = new URL(`fixtures/${format}/${name}.hex`, import.meta.url)
  if (process.env['REWRITE'] === '1') writeFileSync(file, `${Buffer.from(current).toString('hex')}\n`)
  return Buffer.from(readFileSync(file, 'utf8').trim(), 'hex')
}

const producers = [
  {
    producerId: 7,
    updatedMs: 8,
    batches: [{ producerEpoch: 1, baseSequence: 2, baseOffset: 3, lastOffsetDelta: 4, maxTimestamp: 5 }],
    markers: [],
  },
]
const transactional = {
  producers: [
    { ...producers[0]!, markers: [{ producerEpoch: 1, coordinatorEpoch: 6, offset: 9, timestamp: 10 }] },
  ],
  transactions: [{ producerId: 7, producerEpoch: 1, firstOffset: 3, startedMs: 8, markerOffset: 9 }],
}
const aborts = [{ producerId: 7, firstOffset: 3, markerOffset: 9, stableOffset: 10 }]

t.test('a checkpoint keeps its bytes, and a newer version is refused', async (t) => {
  const cleaner = {
    cleanOffset: 20,
    cleanBytes: 21,
    dirtySinceMs: -1,
    tombstoneOffset: 19,
    tombstonesSinceMs: 22,
    markerOffset: 0,
  }
  const checkpoint = { ...noProducers, offset: 2 ** 40, highWatermark: 30, cleaner, producers }
  const bytes = fixture('checkpoint', encodeCheckpoint(checkpoint))
  t.same(encodeCheckpoint(checkpoint), bytes)
  t.same(decodeCheckpoint(bytes), { version: 1, ...checkpoint })
  const second = {
    ...checkpoint,
    ...transactional,
    cleaner: { ...cleaner, markerOffset: 1 },
    aborts,
    indexedOffset: 2,
    markerEndOffset: 10,
  }
  const secondBytes = fixture('checkpoint', encodeCheckpoint(second), 2)
  t.same([encodeCheckpoint(second), decodeCheckpoint(secondBytes)], [secondBytes, { version: 2, ...second }])
  t.throws(() => decodeCheckpoint(Uint8Array.of(0, 3)), /version 3/)
})

t.test('a page of the abort index keeps its bytes', async (t) => {
  const bytes = fixture('aborts', encodeAborts(aborts), 2)
  t.same([encodeAborts(aborts), decodeAborts(bytes)], [bytes, aborts])
  t.equal(decodeAborts(Uint8Array.of(0, 2)), undefined)
})

t.test(
  'the owner record keeps its bytes, and vouches only for a process that used the storage',
  async (t) => {
    const storage = emptyVolume()
    const ports = {
      keep: async () => true,
      random: () => 0.5,
      logger: silentLogger,
    }
    const claim = async (incarnationId: string, registeredIncarnationId?: string): Promise<boolean> => {
      const known = { isFirst: true, isRestored: false, hadStorage: false, recorded: [] }
      const process = { clusterId: 'shop', brokerId: 1, incarnationId, registeredIncarnationId, ...known }
      const begin: BeginStamps = (earlier, hasData) => ({
        earlier,
        history: withProcess(earlier, process, hasData),
      })
      return (await claimStorage(storage, process, { ...ports, begin })).isIntact
    }
    t.same([await claim('a'), await claim('b', 'a')], [false, true])
    const checkpoint = Buffer.from((await storage.open('owner')).checkpoint!)
    t.same(checkpoint, fixture('stamped-owner', checkpoint))
    const unstamped = Buffer.from(
      readFileSync(new URL('fixtures/1/owner.hex', import.meta.url), 'utf8').trim(),
      'hex',
    )
    t.same(checkpoint.subarray(0, unstamped.length), unstamped, 'it begins as that of release 0.13')
    t.match(decodeOwner(unstamped), { incarnationIds: ['a', 'b'], history: undefined })
    t.equal(await claim('c', 'a'), true, 'b ended before it registered')
    t.same([await claim('d', 'elsewhere'), await claim('e', 'a')], [false, false])
  },
)

t.test('a replica fetch keeps its bytes', async (t) => {
  const subscription = {
    topicId: 'id',
    partitionId: 1,
    leaderEpoch: 2,
    fetchOffset: 3,
    logStartOffset: 4,
    highWatermark: 5,
  }
  const answer = {
    kind: 2,
    divergingEpoch: 6,
    divergingEndOffset: 9,
    records: Buffer.from('batch'),
  }
  const offsets = { replicatedOffset: 15, compactedOffset: 16 }
  const bodies = {
    request: {
      brokerId: 11,
      brokerEpoch: 12,
      sessionId: 13,
      sequence: 14,
      maxWaitMs: 500,
      maxBytes: 32_768,
      positions: [{ ...subscription, lastFetchedEpoch: -1, ...offsets, cleanOffset: 17 }],
    },
    response: {
      answers: [{ ...subscription, ...answer, ...offsets, ...transactional, oversizedBytes: 18 }],
      pieces: [{ answerId: 19, totalBytes: 21, start: 16, bytes: Buffer.from('piece') }],
      heldMs: 20,
    },
  }
  t.equal(replicaFetchApi.minVersion, 2)
  for (const side of ['request', 'response'] as const) {
    const codec = replicaFetchApi.versions[0]![side] as BodyCodec<unknown>
    const written = Buffer.alloc(codec.byteLength(bodies[side]))
    codec.write(bodies[side], written, 0)
    const bytes = fixture(`replica-fetch-${side}`, written, 3)
    t.same([written, codec.read(bytes)], [bytes, bodies[side]], side)
  }
})
