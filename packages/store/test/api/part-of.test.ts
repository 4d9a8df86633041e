// Virtual time.
import { openMemoryLog } from '@quorate/log/memory'
import t from 'tap'
import { z } from 'zod'
import { command, openStore, partOf, scope, table } from '../../src/index.ts'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'

const notes = table(1, { id: z.int(), text: z.string() }, { key: 'id' })
const write = command({ notes }, notes.fields, (tx, note) => tx.notes.set(note))
const notebook = { notes, write }

t.test('a scope is used like a store: what is written in another one is not seen there', async (t) => {
  await using log = await openMemoryLog()
  const definition = { mine: scope(1, notebook), yours: scope(2, notebook) }
  await using store = await openStore(definition, { log: localOrdering({ log }) })
  const [mine, yours] = [partOf(store, 'mine'), partOf(store, 'yours')]
  const changes = mine.changes()[Symbol.asyncIterator]()
  t.match((await changes.next()).value, { reset: true })

  await mine.execute.write({ id: 1, text: 'mine' })
  const { image, rows, offset } = (await changes.next()).value!
  t.match([...rows.notes], [{ key: 1, before: undefined, after: { text: 'mine' } }])
  t.equal(image.notes.size, 1)
  await yours.attempt.write({ id: 1, text: 'yours' })
  t.equal(mine.image.notes.get(1)?.text, 'mine')
  t.equal(yours.image.notes.get(1)?.text, 'yours')

  const resumed = mine.changes({ after: offset })[Symbol.asyncIterator]()
  t.same([...(await resumed.next()).value!.rows.notes], [])
})
