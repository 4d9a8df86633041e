import t from 'tap'
import { z } from 'zod'
import { command, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { Leader } from '../support/leader.ts'

function stored(values: readonly Buffer[]): Buffer[] {
  const rows = table(1, { id: z.int(), bytes: z.instanceof(Buffer) }, { key: 'id' })
  const put = command({ rows }, {}, (tx) => values.forEach((bytes, id) => tx.rows.set({ id, bytes })))
  const leader: Any = new Leader({ rows, put })
  leader.run('put')
  return Array.from(leader.image.rows, ({ bytes }: Any) => bytes)
}

t.test('a Buffer in a row keeps at most 1 KiB alive, or its own size', async (t) => {
  const values = Array.from({ length: 300 }, (_, length) => Buffer.alloc(length, length))
  const buffers = stored(values)
  t.strictSame(buffers, values)
  t.ok(buffers.every(({ buffer, byteOffset }) => buffer.byteLength <= 1_024 && byteOffset % 8 === 0))
  t.equal(buffers[299]!.buffer.byteLength, 299)
})

t.test('small Buffers in rows share their memory', async (t) => {
  const buffers = stored(Array.from({ length: 320 }, (_, fill) => Buffer.alloc(32, fill)))
  t.ok(new Set(buffers.map(({ buffer }) => buffer)).size <= 11)
})

t.test('a transfer of one Buffer cannot empty its neighbours', async (t) => {
  const [one, other] = stored([Buffer.from('one'), Buffer.from('other')])
  t.throws(() => structuredClone(one, { transfer: [one!.buffer as ArrayBuffer] }), { name: 'DataCloneError' })
  t.equal(String(other), 'other')
})
