// Virtual time.
import { sleep, systemClock } from '@quorate/base'
import t from 'tap'
import { moveStore } from '../../src/index.ts'
import { diskSite } from '../support/disk-site.ts'

const rows = 10
const put = Array.from({ length: rows }, (_, id) => ({ id, text: '' }))

t.test('a node that joins the target of a move serves no state before the end of the copy', async (t) => {
  const distant = diskSite(t, 200)
  const { optionsOf, open, connect } = diskSite(t, 1)
  const [source] = await Promise.all([1, 2, 3].map((id) => distant.open(id, [1, 2, 3])))
  await sleep(systemClock, 5_000)
  await Promise.all(put.map((row) => source!.execute.put(row)))

  const moving = moveStore(source!, optionsOf(4, [4]))
  const joined = await open(5, [4], { start: 'join' })

  const confirmed = joined.barrier().then(() => joined.image.notes.size)
  for await (const change of connect('n5').changes({ tables: ['notes'] })) {
    t.equal(change.rows.notes.length, rows)
    break
  }
  t.equal(await confirmed, rows)
  await (await moving).close()
})
