import { silentLogger } from '@quorate/base'
import { manualClock, seededRandom } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, openStore, table } from '../../src/index.ts'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'

// Found by `pnpm sim --cluster`: a broker waited for the answer to its heartbeat while the leader's disk stalled, and was fenced for
// its silence.

const notes = table(1, { name: z.string() }, { key: 'name' })
const write = command({ notes }, { name: z.string() }, (tx, note) => tx.notes.set(note))
const time = command({}, {}, (_tx, _input, { up }) => up)

/** How much of ten seconds a leader counts that writes all the time, if each write takes `syncMs`. */
async function countedMs(t: Test, syncMs: number): Promise<number> {
  const clock = manualClock()
  const ordering = localOrdering({ log: await openMemoryLog({ clock }), clock })
  const ports = { clock, random: seededRandom(1), logger: silentLogger }
  const store = await openStore({ notes, write, time }, { ...ports, log: ordering, commandTimeoutMs: 60_000 })
  t.teardown(() => store.close())
  const before = store.execute.time()
  await clock.advance(0)
  const append = ordering.append.bind(ordering)
  ordering.append = (batch) => {
    const own = new Uint8Array(batch)
    clock.setTimer(syncMs, () => append(own))
    return true
  }
  for (let step = 0; step < 200; step += 1) {
    void store.execute.write({ name: `note ${step}` })
    await clock.advance(50)
  }
  return (await clock.settle(store.execute.time())) - (await before)
}

t.test('a leader whose commits stall counts a second of that time', async (t) => {
  t.equal(await countedMs(t, 20_000), 1_000)
})

t.test('a leader whose commits are slow counts all of it', async (t) => {
  t.equal(await countedMs(t, 400), 10_000)
})
