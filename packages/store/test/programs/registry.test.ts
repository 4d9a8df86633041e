// Virtual time.
import { z } from 'zod'
import { command, refuse, table } from '../../src/index.ts'
import { everywhere } from './everywhere.ts'

const instances = table(
  1,
  { id: z.string(), service: z.string(), url: z.url(), until: z.number() },
  { key: 'id', index: ['service', 'until'] },
)
const lease = { id: z.string(), forMs: z.int() }
const register = command(
  { instances },
  { ...lease, service: z.string(), url: z.url() },
  (tx, { forMs, ...instance }, { now }) => tx.instances.set({ ...instance, until: now + forMs }),
)
const renew = command({ instances }, lease, (tx, { id, forMs }, { now }) =>
  tx.instances.get(id) ? tx.instances.patch(id, { until: now + forMs }) : refuse('expired'),
)
const expire = command({ instances }, {}, (tx, _, { now }) => {
  const late = [...tx.instances.by('until').range({ to: now + 1 })]
  for (const { id } of late) tx.instances.delete(id)
  return late.length
})

const web = { service: 'web', url: 'http://10.0.0.1', forMs: 60_000 }

everywhere(
  'leases expire by records, so that all nodes agree on who is there',
  { instances, register, renew, expire },
  async (t, [one, two, three]) => {
    await two.execute.register({ id: 'web-1', ...web })
    await two.execute.register({ id: 'web-2', ...web, forMs: 0 })
    await three.barrier()
    const ids = [...three.image.instances.where({ service: 'web' })].map(({ id }) => id)
    t.same(ids, ['web-1', 'web-2'])

    await one.barrier()
    const { offset } = one
    t.equal(await three.execute.expire(), 1)
    await t.rejects(two.execute.renew({ id: 'web-2', forMs: 60_000 }), { code: 'expired' })
    await two.execute.renew({ id: 'web-1', forMs: 90_000 })
    await one.barrier()
    for await (const { rows } of one.changes({ after: offset })) {
      const seen = [...rows.instances].map(({ key, after }) => `${key} ${after ? 'renewed' : 'gone'}`)
      t.same(seen, ['web-1 renewed', 'web-2 gone'])
      break
    }
  },
)
