import t, { type Test } from 'tap'
import { corrupt } from '../../partitions/corrupt.ts'
import { failedSync } from '../../partitions/failed-sync.ts'
import { journal } from '../../partitions/journal.ts'
import { kill } from '../../partitions/kill.ts'
import { powerCut } from '../../partitions/power-cut.ts'
import { type Campaign, Outcomes } from '../../partitions/scenario.ts'
import { SimulatedDisk } from '../../partitions/simulated-disk.ts'
import { seededRandom } from '../../random.ts'

async function run(t: Test, campaign: Campaign, rounds: number): Promise<Record<string, number>> {
  const outcomes = new Outcomes()
  await campaign({ rounds, random: seededRandom(3), directory: t.testdir() }, outcomes)
  return outcomes.counts
}

t.test('power cuts lose nothing', async (t) => {
  t.match(await run(t, powerCut, 150), { whole: 117, 'whole after a cut during the migration': 33 })
})

t.test('kills lose nothing', async (t) => {
  t.match(await run(t, kill, 5), { whole: 4, 'whole after a start that migrated': 1 })
})

t.test('damage is reported', async (t) => {
  t.ok((await run(t, corrupt, 40))['*.log: reported']! > 0)
})

t.test('failed syncs lose nothing', async (t) => {
  t.ok((await run(t, failedSync, 25))['whole after a failed sync of a segment']! > 0)
})

t.test('a salvage returns what a damaged journal has left', async (t) => {
  t.ok((await run(t, journal, 60))['deleted: salvaged']! > 0)
})

for (const [what, files] of Object.entries({
  journal: /journal/,
  'batch files': /\.log$/,
  'side files': /\.side$/,
  catalog: /catalog/,
}))
  t.test(`power cuts find that the ${what} went unsynced`, async (t) => {
    const open = Reflect.get(SimulatedDisk.prototype, 'open')
    t.teardown(() => void (SimulatedDisk.prototype.open = open))
    SimulatedDisk.prototype.open = async function (path, mode) {
      if (!files.test(path) || mode === 'read') return open.call(this, path, mode)
      const file = await open.call(this, path, mode)
      const unsynced = await open.call(this, path, 'existing')
      await file[Symbol.asyncDispose]()
      return { ...unsynced, sync: async () => undefined }
    }
    await t.rejects(run(t, powerCut, 500), { code: 'ERR_ASSERTION', message: /found/ })
  })
