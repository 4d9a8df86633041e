// Own process: it adds extensions to msgpackr, which nothing removes.
import { seededRandom } from '@quorate/base/testing'
import { addExtension } from 'msgpackr'
import t from 'tap'
import { packValue, unpackValue } from '../../src/schema/codecs/packed-codec.ts'

class Deadline extends Date {}
class Digest extends Uint8Array {}

t.test("an application's extensions change no packed byte", async (t) => {
  const random = seededRandom(1)
  const edges = [
    0,
    1,
    -1,
    1000,
    -1000,
    2 ** 32 * 1000,
    2 ** 32 * 1000 - 1000,
    2 ** 34 * 1000,
    8.64e15,
    -8.64e15,
  ]
  const times = Array.from({ length: 200 }, (_, i) => Math.round((random() - 0.2) * 10 ** (i % 16)))
  const values = [
    ...[...edges, ...times].map((time) => new Date(time)),
    ...[0, 255, 256, 70_000].flatMap((length) => [new Uint8Array(length).fill(7), Buffer.alloc(length, 7)]),
    new Map<unknown, unknown>([[new Date(5), { a: [1.5, -0, 2n ** 70n, undefined, null, 'é'.repeat(99)] }]]),
    new Set(Array.from({ length: 20 }, (_, i) => new Date(i))),
    Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`k${i}`, new Date(i)])),
  ]
  const all = [...values, new Deadline(1), Digest.of(1)]
  const standard = all.map(packValue)
  for (const Class of [Deadline, Digest, Uint8Array, Date]) {
    addExtension({ Class, write: String, read: String })
    const changed = all.findIndex((value, i) => Buffer.compare(packValue(value), standard[i]!) !== 0)
    t.equal(changed, -1, `with one for ${Class.name}`)
  }
  t.same(unpackValue(packValue([new Date(5), Buffer.of(1)])), [new Date(5), Buffer.of(1)])
})
