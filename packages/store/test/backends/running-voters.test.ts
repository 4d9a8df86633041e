// Virtual time.
import { until } from '@quorate/testkit'
import t from 'tap'
import { mayHaveMajority } from '../../src/backends/raft/running-voters.ts'
import { MemoryQuorum } from '../support/memory-quorum.ts'
import { openTally } from '../support/open-tally.ts'

t.test('a node knows when too few others are running to elect a leader', async (t) => {
  const quorum = new MemoryQuorum()
  const orderings = await Promise.all([quorum.open(1), quorum.open(2), quorum.open(3)])
  const [one, two, three] = await Promise.all(orderings.map((ordering) => openTally(ordering)))
  await one!.execute.add({ name: 'a' })
  t.equal(await orderings[0].hasQuorum(), true)
  await two!.close()
  t.equal(await orderings[0].hasQuorum(), true)
  await three!.close()
  let hasQuorum = true
  // Those that end accept connections for a moment.
  while (hasQuorum) {
    hasQuorum = await orderings[0].hasQuorum()
    await until(() => true)
  }
  t.equal(hasQuorum, false)
  await one!.close()
})

t.test('a silent node is waited for only if the majority depends on it', async (t) => {
  const [runs, gone] = [Promise.resolve(true), Promise.resolve(false)]
  const silent = new Promise<boolean>(() => undefined)
  t.equal(await mayHaveMajority([runs, silent, runs]), true)
  t.equal(await mayHaveMajority([gone, silent, gone]), false)
  t.equal(await mayHaveMajority([gone, gone, runs, runs, runs]), true)
  t.equal(await mayHaveMajority([]), true)
})
