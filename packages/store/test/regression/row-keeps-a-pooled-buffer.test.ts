import t from 'tap'
import { z } from 'zod'
import { command, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { Leader } from '../support/leader.ts'

t.test('a Buffer in a row takes only its own size', async (t) => {
  const rows = table(1, { id: z.int(), bytes: z.instanceof(Buffer) }, { key: 'id' })
  const put = command({ rows }, {}, (tx) => tx.rows.set({ id: 1, bytes: Buffer.from('abc') }))
  const leader: Any = new Leader({ rows, put })
  leader.run('put')
  const { bytes } = leader.image.rows.get(1)
  t.same([String(bytes), bytes.buffer.byteLength], ['abc', 3])
})
