// Virtual time.
import { z } from 'zod'
import { command, refuse, table } from '../../src/index.ts'
import { everywhere } from './everywhere.ts'

const flags = table(1, { name: z.string(), percent: z.int() }, { key: 'name' })
const raise = command({ flags }, { name: z.string(), by: z.int().positive() }, (tx, { name, by }) => {
  const percent = (tx.flags.get(name)?.percent ?? 0) + by
  if (percent > 100) return refuse('above-100', { percent })
  tx.flags.set({ name, percent })
  return percent
})

everywhere(
  'a flag is raised by whoever asks, and never above its limit',
  { flags, raise },
  async (t, nodes) => {
    const [one, two, three] = nodes
    t.equal(await one.execute.raise({ name: 'checkout', by: 20 }), 20)
    t.equal(await two.execute.raise({ name: 'checkout', by: 30 }), 50)
    t.equal(two.image.flags.get('checkout')?.percent, 50, 'who wrote it sees it')
    await t.rejects(three.execute.raise({ name: 'checkout', by: 51 }), { code: 'above-100' })
    for await (const { rows } of two.changes()) {
      t.match([...rows.flags], [{ key: 'checkout', after: { percent: 50 } }])
      break
    }
  },
)
