import { MemoryLevel } from 'memory-level'
import t, { type Test } from 'tap'
import type { Any } from '../../base/test/support/recorder.ts'
import { createLog, createLogSet, openLog, openLogSet } from '../src/index.ts'
import { openMemoryLog, openMemorySnapshots } from '../src/memory/index.ts'

const batches = [{ payload: Buffer.from('a') }]
const { signal } = new AbortController()
const unknown = (name: string) => ({ name: 'TypeError', message: new RegExp(`unknown option '${name}'`) })
const bareSignal = { name: 'TypeError', message: /pass the signal as \{ signal \}/ }

for (const [kind, open] of Object.entries({
  async LevelDB(t: Test) {
    const path = t.testdir()
    await createLog({ path })
    return openLog({ path })
  },
  memory: () => openMemoryLog(),
})) {
  t.test(`a log on ${kind} refuses an option that it would ignore, and changes nothing`, async (t) => {
    await using log: Any = await open(t)
    await log.append(batches)
    await t.rejects(log.append(batches, { expectedOffset: 0 }), unknown('expectedOffset'))
    await t.rejects(log.append(batches, { expectedOffset: undefined }), unknown('expectedOffset'))
    await t.rejects(log.append(batches, signal), bareSignal)
    await t.rejects(log.append(batches, 0), TypeError)
    await t.rejects(log.write({ truncate: 0 }), unknown('truncate'))
    await t.rejects(log.write({ truncateTo: 0, expectedEndOffset: 5 }), unknown('expectedEndOffset'))
    await t.rejects(log.reset(5, 0, { checkPoint: Buffer.from('c') }), unknown('checkPoint'))
    await t.rejects(log.read(0, { limit: 1 }), unknown('limit'))
    await t.rejects(log.read(0, 100), TypeError)
    await t.rejects(log.compact({ all: true }), unknown('all'))
    t.throws(() => log.tail(signal), TypeError)
    t.strictSame([log.startOffset, log.endOffset], [0, 1])
  })

  t.test(`a log on ${kind} accepts its options, and null for none`, async (t) => {
    await using log: Any = await open(t)
    t.strictSame(await log.append(batches, { expectedEndOffset: 0, signal }), [0])
    t.strictSame(await log.append(batches, null), [1])
    t.equal((await log.read(0, null)).length, 2)
    await log.reset(5, 0, null)
    await log.compact(null)
    t.equal(log.endOffset, 5)
  })
}

t.test('a set refuses an unknown option of the call or of an element, and writes nothing', async (t) => {
  const database = new MemoryLevel()
  await createLogSet({ database })
  await using set: Any = await openLogSet({ database })
  await set.create('a')
  const log = await set.open('a')
  await t.rejects(set.append([{ log, batches, expectedOffset: 5 }]), unknown('expectedOffset'))
  await t.rejects(set.append([{ log, batches }], { expectedEndOffset: 5 }), unknown('expectedEndOffset'))
  await t.rejects(set.append([{ log, batches }], signal), bareSignal)
  t.strictSame(await set.append([{ log, batches, expectedEndOffset: 0 }], { signal }), [[0]])
})

t.test('a misspelled fault of a memory log is refused, so that no test passes without it', async (t) => {
  await using log: Any = await openMemoryLog()
  t.throws(() => log.crash({ torn: true }), unknown('torn'))
  t.throws(() => log.failNextWrite(new Error('EIO'), { persist: true }), unknown('persist'))
})

t.test("a snapshot's contents refuse a signal without braces", async (t) => {
  const snapshots: Any = await openMemorySnapshots()
  t.teardown(() => snapshots.close())
  await t.rejects(Array.fromAsync(snapshots.contents({ endOffset: 1, epoch: 1 }, signal)), bareSignal)
})
