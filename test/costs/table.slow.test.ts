import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { tableSettings } from './costs.ts'
import { measure, programs } from './measure.ts'
import { tableOf } from './table.ts'

const path = join(import.meta.dirname, 'table.txt')

t.test('ordinary programs cost what the table says', async (t) => {
  const runs = await measure(
    programs.flatMap((program) => tableSettings.map((setting) => ({ program, setting }))),
  )
  for (const { program, setting, failure } of runs)
    t.equal(failure, undefined, `${program} succeeds at a round trip of ${setting.roundTripMs} ms`)
  if (!t.passing()) return
  if (process.env['REWRITE'] === '1') writeFileSync(path, tableOf(runs))
  else t.equal(tableOf(runs), readFileSync(path, 'utf8'), `REWRITE=1 records the current costs: ${path}`)
})
