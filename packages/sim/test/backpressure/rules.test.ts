import { readFileSync } from 'node:fs'
import t from 'tap'
import { checkEdits } from '../../src/planted/plant.ts'
import { rules } from './rules.ts'

t.test('every rule of backpressure still fits the source, and names a test that exists', async (t) => {
  for (const rule of rules) {
    t.doesNotThrow(() => checkEdits(rule), rule.name)
    if (rule.test === undefined) continue
    const [file, title] = rule.test
    t.ok(readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8').includes(title), title)
  }
})
