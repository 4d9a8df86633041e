import { readFileSync } from 'node:fs'
import { packValue, unpackValue } from '@quorate/store/internal'
import t from 'tap'
import { keyOf } from '../src/format/keys.ts'
import { encodeSnapshot, SnapshotDecoder } from '../src/format/snapshot-stream.ts'
import { decodeVersion, emptyHead, groupsPastFork, type Head, nextGroup } from '../src/format/version.ts'

const fixture = (name: string) => new Uint8Array(readFileSync(`${import.meta.dirname}/fixtures/1/${name}`))
const key = keyOf({ topicId: 'AbCdEfGhIjKlMnOpQrSt-_', partitionId: 7 })
const changes = [
  { id: 'ü', at: new Date(1_000), cents: 2n ** 70n },
  new Map([[1, new Set([Uint8Array.of(1)])]]),
]
const first = nextGroup(emptyHead(key), [0, 0, 12], 1, [packValue('a')])
const version = nextGroup(first, [2 ** 40, 3, 2 ** 40 + 5], 2, changes.map(packValue))
const chunks = [Uint8Array.of(1, 2, 3), new Uint8Array(), new Uint8Array(300).fill(7)]

t.test('a version of format 1 is read and written', async (t) => {
  const { bytes, changes: packed, ...head } = decodeVersion(fixture('version'), key)
  t.strictSame(head, {
    key: 'shard-AbCdEfGhIjKlMnOpQrSt-_-7',
    position: [2 ** 40, 3, 2 ** 40 + 5, 2],
    previous: [0, 0, 12, 1],
    stateRevision: 2,
    terms: [
      [0, 0, 12, 0],
      [2 ** 40, 3, 2 ** 40 + 5, 1],
    ],
    revision: 2,
  })
  t.same(packed.map(unpackValue), changes)
  t.strictSame(version.bytes, bytes)
})

t.test('a snapshot stream of format 1 is read and written', async (t) => {
  const header = { revision: 2, version: version.bytes }
  t.strictSame(new SnapshotDecoder().push({ bytes: fixture('export'), isLast: true }), [header, ...chunks])
  t.strictSame(
    new Uint8Array(Buffer.concat(await Array.fromAsync(encodeSnapshot(header, chunks)))),
    fixture('export'),
  )
})

t.test('every changed byte and every truncation of a version or a stream is refused', async (t) => {
  const readers = {
    version: (bytes: Uint8Array) => decodeVersion(bytes),
    export: (bytes: Uint8Array) => new SnapshotDecoder().push({ bytes, isLast: true }),
  }
  for (const [name, read] of Object.entries(readers)) {
    const bytes = fixture(name)
    const damaged = Array.from(bytes, (byte, at) => [bytes.with(at, byte ^ 1), bytes.subarray(0, at)]).flat()
    const codes = await Promise.all(
      damaged.map((one) =>
        Promise.resolve(one)
          .then((given): unknown => read(given))
          .then(
            () => 'accepted',
            (error) => error.code,
          ),
      ),
    )
    t.strictSame(
      [...new Set(codes)],
      [name === 'version' ? 'SHARD_STORAGE_MISMATCH' : 'SHARD_SNAPSHOT_INVALID'],
    )
  }
})

t.test('terms without changes do not hide where a history has forked', async (t) => {
  let head: Head = nextGroup(first, [0, 1, 12], 1, [packValue('b')])
  for (let epoch = 2; epoch < 30; epoch++) head = nextGroup(head, [0, epoch, 12], 1, [])
  const counts = [
    [0, 0, 12, 1],
    [0, 0, 12, 4],
    [0, 1, 12, 2],
    [0, 1, 12, 3],
    [0, 29, 12, 2],
  ] as const
  t.strictSame(
    counts.map((position) => groupsPastFork(position, head)),
    [0, 3, 0, 1, 0],
  )
})
