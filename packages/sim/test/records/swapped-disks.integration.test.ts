import t from 'tap'
import { findBug } from '../find-bug.ts'

for (const [bug, firstSeed, message] of [
  ['ignores the recorded stamp', 5, /committed record/],
  ['records a stamp before it is durable', 2, /only a copy is taken for an old disk/],
  ['elects a replica on new storage', 2, /committed record/],
] as const)
  t.test(`a cluster that ${bug} is detected`, async (t) => {
    t.match(await findBug(`records: ${bug}`, firstSeed), { message })
  })
