// Own process: it checks warnings that a process emits once.
import t from 'tap'
import { z } from 'zod'
import { outline, table } from '../../src/index.ts'
import { typeTableOf } from '../../src/schema/types/value-type.ts'
import { Leader } from '../support/leader.ts'
import { deploy, holding } from '../support/packed.ts'
import { inMemory } from '../support/versions.ts'
import { captureWarnings } from '../support/warnings.ts'

t.test('a schema of a zod before 4.5 causes one warning', async (t) => {
  const warnings = captureWarnings(t)
  const use = (minor: number) => {
    const name = z.string()
    Object.assign(name._zod, { version: { major: 4, minor, patch: 3 } })
    return new Leader({ rows: table(1, { id: z.int(), names: z.array(name) }, { key: 'id' }) })
  }
  use(5)
  t.same(warnings, [])
  use(4)
  use(4)
  t.equal(warnings.length, 1)
  t.match(warnings, [{ code: 'STORE_ZOD_OUTDATED', message: /zod 4\.4\.3/ }])
})

const typesOf = (v: z.ZodType) => outline(holding('event', z.set(v), { writes: 'output' }))

t.test('a partial record of zod 4.4, whose key has lost its values, can be packed', async (t) => {
  const key = z.enum(['a', 'b'])
  Object.defineProperties(key._zod, {
    values: { value: undefined },
    version: { value: { major: 4, minor: 4, patch: 0 } },
  })
  await t.resolves(
    deploy(
      holding('event', z.set(z.record(key, z.int())), { writes: 'output' }),
      inMemory(),
      new Set([{ a: 1 }]),
    ),
  )
})

t.test('a shape of zod 4.0, which calls its getters on every access, has a finite type', async (t) => {
  const node: z.ZodType = z.object({})
  const shape = {
    get next() {
      return node.optional()
    },
  }
  Object.defineProperty(node._zod.def, 'shape', { value: shape })
  t.equal(typeTableOf(node).length, 2)
})

t.test('a default has the same type in zod 4.4, where it counts as an optional input', async (t) => {
  const older = z.string().default('d')
  Object.assign(older._zod, { optin: 'optional' })
  const trimmed = (text: typeof older) => typesOf(z.object({ text: text.transform((each) => each.trim()) }))
  t.same(trimmed(older), trimmed(z.string().default('d')))
})
