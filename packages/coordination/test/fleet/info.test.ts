import t from 'tap'
import type { z } from 'zod'
import * as mini from 'zod/mini'
import { fleet } from '../../src/index.ts'
import { testFleet } from '../../src/testing/index.ts'

t.test('the info of a fleet may be an object of zod/mini', async (t) => {
  // As for tables, the types name only the full library.
  const info = mini.object({ zone: mini.string() }) as unknown as z.ZodObject<{ zone: z.ZodString }>
  await using test = await testFleet({ workers: fleet(1, info) }, 'workers')
  await test.join('a', { zone: 'eu' })
  t.equal(test.store.image.workers.members.get('a')?.info.zone, 'eu')
  await t.rejects(test.join('b', { zone: 1 as never }), { code: 'STORE_INPUT_INVALID' })
})
