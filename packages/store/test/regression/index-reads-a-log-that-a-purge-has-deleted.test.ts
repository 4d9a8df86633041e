// Virtual time.
import { setTimeout } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import t from 'tap'
import { openStore } from '../../src/index.ts'
import { sharedOrdering } from '../../src/backends/shared/shared-ordering.ts'
import { IndexDamagedError } from '../../src/event-index/storage.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { forgetting, linesOf, people } from '../support/people.ts'
import { SharedTable } from '../support/shared-table.ts'
import { inside } from '../support/inside.ts'

t.test('a process that has yet to apply a purge does not take the deleted log for a lost one', async (t) => {
  const [table, path, errors] = [new SharedTable(() => 0.5), t.testdir(), [] as string[]]
  const logger = { ...silentLogger, error: ({ code }: Any) => void errors.push(code) }
  const open = (name: string, log = table.log()): Promise<Any> =>
    openStore(people, {
      log: sharedOrdering(log),
      history: 'permanent',
      indexPath: `${path}/${name}`,
      logger,
    })
  await using store = await open('a')
  for (const user of ['ann', 'bob']) await store.execute.note({ user, text: 'hello' })
  const [log, tail] = [table.log(), table.entries.at(-1)!.number]
  const [rebuilding, purged, released] = [1, 2, 3].map(() => Promise.withResolvers<void>())
  let phase: 'current' | 'damaged' | 'lagging' = 'current'
  await using lagging = await open('b', {
    ...log,
    async read(number, count) {
      if (phase === 'lagging') await released!.promise
      else if (phase === 'damaged' && number < tail - 1) {
        phase = 'lagging'
        rebuilding!.resolve()
        await purged!.promise
      }
      return log.read(number, count)
    },
  })
  await linesOf(lagging.events())
  phase = 'damaged'
  inside(lagging).eventHistory.indexer.report(new IndexDamagedError('a page fails its checksum'))
  await rebuilding!.promise
  await store.execute.forget(...forgetting('ann'))
  await store.purge()
  purged!.resolve()
  await setTimeout(100)
  released!.resolve()
  await lagging.barrier()
  t.same(errors, [])
  t.same(await linesOf(lagging.events()), await linesOf(store.events()))
})
