// Virtual time.
import { silentLogger } from '@quorate/base'
import { incompatibilities, openStore, outline, scope } from '@quorate/store'
import t from 'tap'
import { z } from 'zod'
import * as mini from 'zod/mini'
import { fleet, joinFleet } from '../../src/index.ts'
import { testFleet } from '../../src/testing/index.ts'

t.test('the info of a fleet may be an object of zod/mini', async (t) => {
  // As for tables, the types name only the full library.
  const info = mini.object({ zone: mini.string() }) as unknown as z.ZodObject<{ zone: z.ZodString }>
  await using test = await testFleet({ workers: fleet(1, info) }, 'workers')
  await test.join('a', { zone: 'eu' })
  t.equal(test.store.image.workers.members.get('a')?.info.zone, 'eu')
  await t.rejects(test.join('b', { zone: 1 as never }), { code: 'STORE_INPUT_INVALID' })
})

t.test('an incompatible info gets advice that a fleet can follow', async (t) => {
  const advice = /a fleet has no migrations, so keep the fields of its info/
  const zone = z.string()
  const nested = (info: Record<string, z.ZodType>) => ({ site: scope(1, { workers: fleet(1, info) }) })
  const older = outline(nested({ zone }))
  for (const info of [{}, { zone, rack: z.int() }])
    t.match(incompatibilities(older, nested(info)), [advice, advice])
  t.same(incompatibilities(older, nested({ zone, rack: z.int().optional() })), [])

  const path = t.testdir()
  const store = await openStore({ workers: fleet(1, { zone }) }, { path })
  await joinFleet(store, 'workers', { info: { zone: 'eu' }, work() {}, logger: silentLogger })
  await store.close()
  for (const info of [{ zone, rack: z.int() }, { zone: zone.min(3) }])
    await t.rejects(openStore({ workers: fleet(1, info) }, { path }), advice)
})
