import t from 'tap'
import { z } from 'zod'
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
