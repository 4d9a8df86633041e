import { batchHeaderBytes } from '@quorate/base'
import * as fc from 'fast-check'
import t from 'tap'
import { PayloadBuffer } from '../../src/writing/payload-buffer.ts'
import type { BufferedBatches } from '../../src/writing/payload-buffer.ts'

/** Payloads of one call, each filled with the same byte. */
interface Taken {
  readonly where: BufferedBatches
  readonly payloads: readonly Uint8Array[]
}

function take(buffer: PayloadBuffer, sizes: readonly number[], byte: number): Taken {
  const payloads = sizes.map((size) => new Uint8Array(size).fill(byte))
  const batches = payloads.map((payload) => ({ payload }))
  const bytes = sizes.reduce((sum, size) => sum + batchHeaderBytes + size, 0)
  return { where: buffer.take(batches, bytes), payloads }
}

function isIntact({ where, payloads }: Taken): boolean {
  let position = where.start
  return payloads.every((payload) => {
    position += batchHeaderBytes
    const stored = where.bytes.subarray(position, (position += payload.byteLength))
    return Buffer.compare(stored, payload) === 0
  })
}

t.test('what is waiting stays as it was taken, whatever is taken and released around it', async (t) => {
  const size = fc.oneof(fc.nat(100), fc.nat(700_000), fc.constant(1_200_000))
  const sizes = fc.array(size, { maxLength: 3 })
  const step = fc.record({ sizes, released: fc.nat(4) })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
      const buffer = new PayloadBuffer()
      const waiting: Taken[] = []
      for (const [index, { sizes, released }] of steps.entries()) {
        waiting.push(take(buffer, sizes, index + 1))
        waiting.splice(0, released)
        buffer.release(waiting[0]?.where)
        if (!waiting.every(isIntact)) return false
      }
      return true
    }),
    { seed: 1, numRuns: 60 },
  )
  t.pass()
})

t.test('the room of what was released is used again', async (t) => {
  const buffer = new PayloadBuffer()
  const rounds = Array.from({ length: 20 }, (_, round) => {
    const [first, second] = [take(buffer, [800_000], round), take(buffer, [800_000], round)]
    buffer.release(second.where)
    return first.where.bytes.buffer
  })
  t.ok(new Set(rounds).size <= 3, `${new Set(rounds).size} blocks`)
})
