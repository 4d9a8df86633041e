// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { captureWarnings } from '../../support/warnings.ts'

function rides(more: object): Any {
  const Rode = event(1, { ride: z.object({ minutes: z.int(), ...more }) })
  return { Rode, ride: command({ Rode }, Rode.fields, (tx, input) => tx.Rode(input)) }
}

t.test('an older version warns once that it reads events without an appended field', async (t) => {
  const [options, warnings] = [{ path: t.testdir(), history: 'permanent' } as const, captureWarnings(t)]
  const [older, newer] = [rides({}), rides({ free: z.int().default(0) })]
  const run = async (definition: Any, ride: object) => {
    await using store: Any = await openStore(definition, options)
    await store.execute.ride({ ride })
    await Array.fromAsync(store.events())
    return warnings.map(({ code }) => code)
  }
  await run(older, { minutes: 1 })
  await run(newer, { minutes: 2, free: 0 })
  t.same(await run(older, { minutes: 3 }), [], 'a default is not stored')
  await run(newer, { minutes: 4, free: 4 })
  await run(older, { minutes: 5 })
  t.same(await run(older, { minutes: 6 }), ['STORE_FIELDS_IGNORED'])
})
