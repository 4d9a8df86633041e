import t from 'tap'
import { z } from 'zod'
import { outline } from '../../src/index.ts'
import { typeTableOf } from '../../src/schema/types/value-type.ts'
import { deploy, holding, open } from '../support/packed.ts'
import { inMemory } from '../support/versions.ts'

t.test('a schema of a zod before 4.5 is refused, and the store opens with a later one', async (t) => {
  const place = inMemory()
  const from = (minor: number) => {
    const name = z.string()
    Object.assign(name._zod, { version: { major: 4, minor, patch: 3 } })
    return holding('table', z.array(name))
  }
  await deploy(from(5), place, ['ann'])
  const message = /r\.v.*zod 4\.4\.3.*install zod 4\.5/
  await t.rejects(open(from(4), place), { code: 'STORE_DEFINITION_INVALID', message })
  await using store = await open(from(5), place)
  t.same([...store.image.r], [{ id: 0, v: ['ann'] }])
})

const typesOf = (v: z.ZodType) => outline(holding('event', z.set(v), { writes: 'output' }))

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
