import { readFileSync } from 'node:fs'
import t from 'tap'
import { rules, tableRules } from './rules.ts'

t.test('the edits of each rule fit the source', async (t) => {
  for (const [rule, edits] of Object.entries({ ...rules, ...tableRules }))
    for (const [file, find] of edits) t.equal(readFileSync(file, 'utf8').split(find).length, 2, rule)
})
