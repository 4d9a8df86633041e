// Virtual time.
import { silentLogger } from '@quorate/base'
import t from 'tap'
import {
  backupStore,
  dryRunUpgrade,
  exportEvents,
  exportStore,
  moveStore,
  sharedOrdering,
} from '../../src/index.ts'
import { idsOf, sizable } from '../support/notes.ts'
import { openStore } from '../support/patient.ts'
import { SharedTable } from '../support/shared-table.ts'
import { everywhere } from './everywhere.ts'

const moved = { code: 'STORE_MOVED' }
const newPlace = () => ({ log: sharedOrdering(new SharedTable(() => 0.5).log()) })

everywhere('the source of a move says so, and confirms no read', sizable, async (t, nodes) => {
  t.capture(process, 'emitWarning')
  await nodes[0].execute.put({ id: 1, text: 'old' })
  await using target = await moveStore(nodes[0], newPlace())
  await target.execute.put({ id: 1, text: 'new' })
  for (const node of new Set(nodes)) {
    await t.rejects(node.barrier(), moved)
    t.equal(node.image.notes.get(1)?.text, 'old')
    t.ok((await node.status()).problems.some(({ code }) => code === moved.code))
    for (const copy of [backupStore, exportStore]) {
      await t.rejects<object>(copy(node, new WritableStream()), moved)
      t.match(await copy(node, new WritableStream(), { allowStale: true }), { offset: node.offset })
    }
  }
  t.match(await dryRunUpgrade(nodes[0], sizable), { ok: true })
  await using second = await moveStore(nodes[1], newPlace())
  t.same([await second.barrier(), (await second.status()).problems], [nodes[1].offset, []])
})

t.test('the source of a move reopens from a snapshot with its events, and warns once', async (t) => {
  const warnings: unknown[] = []
  const logger = { ...silentLogger, warn: ({ code }: { code?: string }) => void warnings.push(code) }
  const options = { path: t.testdir(), history: 'permanent', logger: silentLogger } as const
  await using source = await openStore(sizable, options)
  await source.execute.say({ count: 2, bytes: 0 })
  await using _ = await moveStore(source, newPlace())
  await source.snapshot()
  await source.close()
  await using reopened = await openStore(sizable, { ...options, logger })
  await t.rejects(reopened.barrier(), moved)
  await t.rejects(exportEvents(reopened, new WritableStream()), moved)
  t.same(await idsOf(reopened.events()), [0, 1])
  t.match(await reopened.status(), { ready: true, problems: [moved] })
  t.same(warnings, [moved.code])
})
