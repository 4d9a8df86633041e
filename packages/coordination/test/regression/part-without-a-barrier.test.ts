// Virtual time.
import { openStore, partOf, scope } from '@quorate/store'
import t from 'tap'
import { coordination, joinCluster } from '../../src/index.ts'

t.test('a part without a barrier is refused, and that of partOf has the same data', async (t) => {
  await using store = await openStore({ locks: scope(1, coordination) }, { path: t.testdir() })
  const part = partOf(store, 'locks')
  await using first = await joinCluster({ store: part })
  await first.config.set('a', 1)
  const joining = joinCluster({ store: { ...part, barrier: undefined as never } })
  await t.rejects(
    joining.then((cluster) => cluster.close()),
    { name: 'TypeError', message: /no barrier.*partOf/ },
  )
  await using second = await joinCluster({ store: part })
  await second.sync()
  t.equal(second.config.get('a')?.value, 1)
})
