// Virtual time.
import { silentLogger } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { moveStore, openStore, sharedOrdering, table } from '../../src/index.ts'
import { range, sizable } from '../support/notes.ts'
import { SharedTable } from '../support/shared-table.ts'

const small = () => ({
  log: sharedOrdering(new SharedTable(() => 0.5).log({ maxEntryBytes: 40_000 })),
  logger: silentLogger,
})

/** Its recorded schema has a little over `kilobytes` KB. */
function definitionOf(kilobytes: number) {
  const colour = z.enum(range(kilobytes).map((index) => `${index}`.padEnd(1_000, 'x')))
  return { ...sizable, wide: table(9, { id: z.int(), colour }, { key: 'id' }) }
}

t.test('a definition that fits no entry of a shared log names that cause', async (t) => {
  await using store = await openStore(definitionOf(45), small())
  await t.rejects(store.execute.put({ id: 1, text: '' }), {
    code: 'STORE_INPUT_TOO_LARGE',
    message: /the definition has 4\d{4} bytes, and the shared log's maxEntryBytes allows 39\d{3}/,
  })
})

t.test(
  'a definition that nearly fills an entry leaves the records and results to other entries',
  async (t) => {
    await using store = await openStore(definitionOf(37), small())
    await t.rejects(store.execute.generate({ bytes: 1, result: 8_000 }), { code: 'STORE_ANSWER_INVALID' })
    await Promise.all([
      store.execute.generate({ bytes: 8_000 }),
      store.execute.generate({ from: 1, bytes: 1, result: 8_000 }),
    ])
    t.equal(store.image.notes.size, 2)
  },
)

for (const [title, input, message] of [
  ['splits the records of a batch that exceeds an entry', { count: 100, bytes: 1_000 }, undefined],
  ['names a result that exceeds an entry', { bytes: 1, result: 50_000 }, /maxEntryBytes/],
] as const)
  t.test(`a move ${title}`, async (t) => {
    await using source = await openStore(sizable, { path: t.testdir(), logger: silentLogger })
    await source.execute.put({ id: 0, text: '' })
    const log = new SharedTable(() => 0.5).log({ maxEntryBytes: 40_000 })
    let written: Promise<unknown> | undefined
    const append: typeof log.append = async (after, entry) => {
      // The first entry is the target's claim, and the second begins the copy.
      if (entry.number > 1) await (written ??= source.execute.generate(input))
      return log.append(after, entry)
    }
    const moving = moveStore(source, { log: sharedOrdering({ ...log, append }), logger: silentLogger })
    if (message !== undefined) return void (await t.rejects(moving, { message }))
    await using target = await moving
    t.equal(target.image.notes.size, 100)
  })
