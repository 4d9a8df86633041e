// Virtual time.
// An explicit `store: undefined` was taken for a store, and ended the process with an unhandled rejection.
import t from 'tap'
import { joinCluster } from '../../src/index.ts'

t.test('an instance whose store is undefined opens its own', async (t) => {
  await using cluster = await joinCluster({ path: t.testdir(), store: undefined as never })
  t.equal(await cluster.lock('a', () => 'held'), 'held')
})
