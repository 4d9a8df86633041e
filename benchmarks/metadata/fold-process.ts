/** One side of the benchmark "fold": `fold-process.ts PARTITIONS`, with the number of each topic. */
import assert from 'node:assert/strict'
import { createDeltaApplier, type LocalChanges } from '@quorate/broker/delta-applier'
import { type ControllerRecord, emptyImage, foldRecords } from '@quorate/controller/fold'
import { jobCost } from '../report/job-costs.ts'
import { finish } from '../report/turns.ts'

const partitionsPerTopic = Number(process.argv[2])
const topics = 100_000 / partitionsPerTopic
const state = { replicas: [1, 2, 3], isr: [1, 2, 3], leader: 1, leaderEpoch: 0, partitionEpoch: 0 }

let image = emptyImage()
let written = 0
let published = 0
const publish = ({ isrChanges }: LocalChanges): void => void (published += isrChanges.length)
const applier = createDeltaApplier({ brokerId: 1, publishers: [{ name: 'count', publish }] })

function foldAndApply(records: readonly ControllerRecord[]): Promise<boolean> {
  const folded = foldRecords(image, records)
  image = folded.image
  return applier.applyDelta(folded.delta)
}

function isrChange(): ControllerRecord {
  const partitionId = Math.floor(++written / topics) % partitionsPerTopic
  return { type: 'IsrChange', topicId: `id-${written % topics}`, partitionId, isr: [1, 2] }
}

for (let topic = 0; topic < topics; topic++) {
  const topicId = `id-${topic}`
  const records: ControllerRecord[] = [{ type: 'TopicRecord', topicId, name: `topic-${topic}` }]
  for (let partitionId = 0; partitionId < partitionsPerTopic; partitionId++)
    records.push({ type: 'PartitionRecord', topicId, partitionId, ...state })
  await foldAndApply(records)
}
const costs = {
  'one IsrChange': await jobCost(10_000, () => foldAndApply([isrChange()])),
  '100 at once': await jobCost(100, () => foldAndApply(Array.from({ length: 100 }, isrChange))),
}
assert.equal(published, written)
finish(costs)
