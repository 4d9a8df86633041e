import { readFileSync } from 'node:fs'
import t from 'tap'
import { array, struct } from '../src/codec/composites.ts'
import { int32, int64, records, string } from '../src/codec/primitives.ts'
import { messageCodecs, recordedFrames } from './oracle/message-codecs.ts'

const lines = readFileSync(recordedFrames, 'utf8').trim().split('\n')
const frames = new Map(
  lines.map((line) => [line.replace(/ \S*$/, ''), Buffer.from(line.split(' ')[2]!, 'base64')]),
)
const labelOf = ({ name, version }: { name: string; version: number }): string => `${name} ${version}`
const recorded = messageCodecs.filter((codec) => frames.has(labelOf(codec)))
const flexible = { version: 0, isFlexible: true }

t.test('every message version has a recorded frame', async (t) => {
  t.same(
    messageCodecs.map(labelOf).filter((label) => !frames.has(label)),
    [],
    'record testdata/frames.txt with `pnpm --filter @quorate/kafka-protocol oracle --record`, which needs Java and Maven',
  )
})

t.test("every message version re-encodes a frame of Kafka's jar to the same bytes", async (t) => {
  const encoded = recorded.map((codec) => {
    const label = labelOf(codec)
    return `${label} ${codec.encode(codec.decode(frames.get(label)!)).toString('base64')}`
  })
  t.same(encoded, lines)
})

t.test('every truncated frame is rejected as malformed', async (t) => {
  const outcomes = new Set()
  for (const codec of recorded) {
    const frame = frames.get(labelOf(codec))!
    for (let length = 0; length < frame.length; length++) {
      try {
        outcomes.add(codec.decode(frame.subarray(0, length)))
      } catch (error) {
        outcomes.add((error as { code: string }).code)
      }
    }
  }
  t.same([...outcomes], ['INVALID_REQUEST'])
})

t.test('the element limit covers nested arrays together', async (t) => {
  const nested = array(array(int32))
  const encoded = nested.encode([[1, 2], [3]], flexible)
  t.same(nested.decode(encoded, flexible, 5), [[1, 2], [3]])
  t.throws(() => nested.decode(encoded, flexible, 4), /more than 4 array elements/)
})

t.test('unknown tags are skipped, and absent fields get their defaults', async (t) => {
  const newer = struct({ a: int32, b: string.tagged(3) }).encode({ a: 1, b: 'x' }, flexible)
  t.same(struct({ a: int32, c: int32.since(1).default(-1) }).decode(newer, flexible), { a: 1, c: -1 })
})

t.test('whatever is decoded can be encoded again', async (t) => {
  for (const hex of ['7fffffffffffffff', '8000000000000000'])
    t.equal(int64.encode(int64.decode(Buffer.from(hex, 'hex'), flexible), flexible).toString('hex'), hex)
  const invalidUtf8 = string.encode('x'.repeat(20_000), flexible).fill(0xff, 3)
  t.throws(() => string.decode(invalidUtf8, flexible), { code: 'INVALID_REQUEST' })
})

t.test('batches are one piece only if they lie back to back in one buffer', async (t) => {
  const [one, other] = [1, 2].map((fill) => Buffer.allocUnsafeSlow(10_000).fill(fill).fill(9, 4_000, 6_000))
  const batch = (buffer: Buffer, index: number) => buffer.subarray(2_000 * index, 2_000 * (index + 1))
  const batches = [batch(one!, 0), batch(one!, 1), batch(one!, 3), batch(other!, 4)]
  const [, ...pieces] = records.encodePieces(batches, flexible)
  t.same(
    pieces.map(({ length }) => length),
    [4_000, 2_000, 2_000],
  )
  t.ok(Buffer.concat(pieces).equals(Buffer.concat(batches)))
})
