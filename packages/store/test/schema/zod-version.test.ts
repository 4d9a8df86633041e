// Own process: it checks warnings that a process emits once.
import t from 'tap'
import { z } from 'zod'
import { table } from '../../src/index.ts'
import { Leader } from '../support/leader.ts'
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
