import t from 'tap'
import { createLog, openLog } from '../../src/index.ts'
import { FaultyDatabase } from '../faulty-database.ts'

class CountingDatabase extends FaultyDatabase {
  listings = 0

  override keys(...args: Parameters<FaultyDatabase['keys']>) {
    this.listings += 1
    return super.keys(...args)
  }
}

const [appends, records, pages] = [10, 1_000, 450]
const orders: Record<string, (page: number) => number> = {
  forwards: (page) => page,
  backwards: (page) => pages - 1 - page,
  'in a scattered order': (page) => (page * 211) % pages,
}

for (const [order, pageAt] of Object.entries(orders))
  t.test(`pages that are read ${order} list the key of a chunk about once`, async (t) => {
    const database = new CountingDatabase()
    await createLog({ database })
    const first = await openLog({ database })
    for (let i = 0; i < appends; i++)
      await first.append(Array.from({ length: records }, () => ({ payload: new Uint8Array(200) })))
    await first.close()

    await using log = await openLog({ database })
    database.listings = 0
    const wrong = []
    for (let page = 0; page < pages; page++) {
      const from = pageAt(page) * 20
      const offsets = (await log.read(from, { maxBytes: 4_000 })).map(({ baseOffset }) => baseOffset)
      if (offsets.length !== 20 || offsets.some((offset, i) => offset !== from + i)) wrong.push(from)
    }
    t.same(wrong, [])
    t.ok(database.listings <= 2 * appends, `${database.listings} listings`)
  })
