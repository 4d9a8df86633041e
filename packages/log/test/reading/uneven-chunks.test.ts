import t from 'tap'
import { createLog, openLog } from '../../src/index.ts'
import { WatchedDatabase } from '../watched-database.ts'

const small = { writes: 500, batches: 1, bytes: 20, count: 1 }
const bulk = { writes: 30, batches: 50, bytes: 400, count: 1 }
const large = { writes: 30, batches: 1, bytes: 20_000, count: 1 }
const histories = {
  'single and then bulk appends': [small, bulk],
  'bulk and then single appends': [bulk, small],
  'small and then large batches': [small, large],
  'large batches among small ones with many offsets': [large, { ...small, count: 50 }, large],
}

for (const [name, phases] of Object.entries(histories))
  t.test(`a replay of ${name} reads at most three times the stored bytes`, async (t) => {
    const database = new WatchedDatabase()
    await createLog({ database })
    await using log = await openLog({ database })
    const written: number[] = []
    for (const { writes, batches: length, bytes, count } of phases) {
      const batches = Array.from({ length }, () => ({ payload: Buffer.alloc(bytes), count }))
      for (let write = 0; write < writes; write++) written.push(...(await log.append(batches)))
    }
    database.readBytes = 0
    const replayed: number[] = []
    for await (const { baseOffset } of log.tail({ maxBytes: 65_536 }))
      if (replayed.push(baseOffset) === written.length) break
    t.equal(replayed.join(), written.join())
    const ratio = database.readBytes / log.segments[0]!.bytes
    t.ok(ratio <= 3, `${ratio} times`)
  })
