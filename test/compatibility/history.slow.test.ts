import { cpSync } from 'node:fs'
import t from 'tap'
import { consumerFailures, consumerTrial } from './data/consumer-failures.ts'
import { consumerOptions } from './data/consumer-options.ts'
import { consumers } from './data/consumers.ts'
import { coveringIndex } from './data/covering-index.ts'
import { diskTables } from './data/disk-tables.ts'
import { keptOutcomes, keptTags, overtakenConsumers, residue, sweeps } from './data/erasures.ts'
import { eventLines } from './data/event-lines.ts'
import { continuedIndex, history, historyBackup, writesToCatchUp } from './data/histories.ts'
import { recordedPath, releasesWith } from './data/recordings.ts'
import { afterPurge, beforePurge, duringPurge, shedding, storedTags } from './data/rewrites.ts'
import { tableLayout } from './data/table-layout.ts'
import { testFixture } from './data/test-fixture.ts'

testFixture('history', history)
testFixture('history-backup', historyBackup)
testFixture('continued-index', continuedIndex)
testFixture('stored-tags', storedTags)
testFixture('before-purge', beforePurge)
testFixture('during-purge', duringPurge)
testFixture('after-purge', afterPurge)
testFixture('shedding', shedding)
testFixture('consumers', consumers)
testFixture('disk-tables', diskTables)
testFixture('event-lines', eventLines)
testFixture('consumer-options', consumerOptions)
testFixture('sweeps', sweeps)
testFixture('kept-outcomes', keptOutcomes)
testFixture('residue', residue)
testFixture('table-layout', tableLayout)
testFixture('covering-index', coveringIndex)
testFixture('consumer-failures', consumerFailures)
testFixture('consumer-trial', consumerTrial)
testFixture('kept-tags', keptTags)
testFixture('overtaken-consumers', overtakenConsumers)

for (const release of releasesWith('history')) {
  t.test(`a projection resumes from the checkpoint of ${release}`, async (t) => {
    const path = t.testdir()
    cpSync(recordedPath(release, 'history/store'), path, { recursive: true })
    t.equal(await writesToCatchUp({ path }), 1)
  })
}
