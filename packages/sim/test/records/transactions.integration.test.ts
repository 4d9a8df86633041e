import t from 'tap'
import { applications } from '../../src/runs/run.ts'
import { runScenario } from '../../src/scenario/scenario.ts'
import { findBug } from '../find-bug.ts'

t.test('a seed with transactions and all faults commits, and gives the same trace twice', async (t) => {
  const first = await runScenario(4, applications.transactions)
  t.ok(first.reach.transactionsCommitted > 0 && first.reach.partitionsAssigned > 0)
  t.equal((await runScenario(4, applications.transactions)).traceHash, first.traceHash)
})

t.test('an abort that is not recorded is found', async (t) => {
  const bug = 'transactions: an abort is not recorded'
  t.match(await findBug(bug), {
    message: /only committed transactions are read/,
  })
})
