/** One side of the benchmark "log-reads": `reads-process.ts reads log|level`, or `reads-process.ts tails`. */
import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { createLog, createLogSet, openLog, openLogSet } from '@quorate/log'
import { inDirectory } from '../report/in-directory.ts'
import { jobCost, type JobCosts } from '../report/job-costs.ts'
import { finish } from '../report/turns.ts'
import { repeated } from '../table.ts'
import { onLevel, onLog, payload } from './record-stores.ts'

const [group, system] = process.argv.slice(2)
const open: typeof onLog = system === 'level' ? onLevel : onLog
const costs: JobCosts = {}

if (group === 'reads') {
  await inDirectory((path) => randomReads(path, '', {}))
  await inDirectory((path) => randomReads(path, ', chunks of 16 KiB', { maxChunkBytes: 16 * 1024 }))
  await inDirectory(mixedReplay)
} else {
  await inDirectory(singleAppends)
  await inDirectory(tails)
  await inDirectory(endOfSet)
}
finish(costs)

async function randomReads(path: string, suffix: string, limits: Parameters<typeof open>[1]): Promise<void> {
  await using records = await open(path, limits)
  await repeated(100, () => records.append(1000))
  costs[`a random record${suffix}`] = await jobCost(500, () => records.read(randomInt(100_000), 1))
  costs[`the next 20 records${suffix}`] = await jobCost(300, () => records.read(randomInt(99_980), 20))
}

async function mixedReplay(path: string): Promise<void> {
  await using records = await open(path)
  await repeated(5000, () => records.append(1))
  await repeated(100, () => records.append(1000))
  costs['a replay of mixed appends'] = await jobCost(1, () => records.replay())
}

async function singleAppends(path: string): Promise<void> {
  await using records = await open(path)
  costs['an append'] = await jobCost(625, () => records.append(1))
  costs['a replay of 5,000 single appends'] = await jobCost(6, () => records.replay())
  costs['a random record of single appends'] = await jobCost(3000, () => records.read(randomInt(5000), 1))
}

async function tails(path: string): Promise<void> {
  await createLog({ path })
  const log = await openLog({ path })
  let received = 0
  let delivered = Promise.withResolvers<void>()
  const readers = Array.from({ length: 100 }, async () => {
    for await (const _ of log.tail()) if (++received % 100 === 0) delivered.resolve()
  })
  costs['an append with 100 tails'] = await jobCost(250, () => {
    delivered = Promise.withResolvers()
    return Promise.all([log.append([{ payload }]), delivered.promise])
  })
  await Promise.all([log.close(), ...readers])
}

async function endOfSet(path: string): Promise<void> {
  await createLogSet({ path })
  await using set = await openLogSet({ path })
  const names = Array.from({ length: 10 }, (_, index) => `log-${index}`)
  for (const name of names) await set.create(name)
  const logs = await Promise.all(names.map((name) => set.open(name)))
  const appendToEach = () => set.append(logs.map((log) => ({ log, batches: [{ payload }] })))
  await repeated(70, () => Promise.all(Array.from({ length: 100 }, appendToEach)))
  costs['the last 20 of a set'] = await jobCost(1, async () => {
    const last = await Array.fromAsync(set.tail({ after: set.position - 20, until: set.position }))
    assert.equal(last.length, 20)
  })
}
