/** One side of the benchmark "log-chunks": `chunks-process.ts GIGABYTES [MAX_CHUNK_BYTES]`. */
import { randomBytes, randomInt } from 'node:crypto'
import { createLogSet, openLogSet } from '@quorate/log'
import { besideRepository, inDirectory } from '../report/in-directory.ts'
import { finish, inSlices, nextTurn } from '../report/turns.ts'
import { median, repeated } from '../table.ts'
import { bytesWritten } from './sustained.ts'

/** The times are CPU time in all threads. */
export interface ChunkCosts {
  readonly appendMs: number
  readonly writtenPerByte: number
  readonly openMs: number
  readonly reclaimMs: number
}

const [gigabytes = 1, maxChunkBytes] = process.argv.slice(2).map(Number)
const recordBytes = 200
const recordsOfAppend = 1_000
const appends = Math.ceil((gigabytes * 1e9) / recordBytes / recordsOfAppend)
const names = ['kept', 'deleted']
// Larger than any window of LevelDB's compression.
const noise = randomBytes(16 * 1024 * 1024)

async function cpuMsOf(work: () => Promise<unknown>): Promise<number> {
  const start = process.cpuUsage()
  await work()
  const { user, system } = process.cpuUsage(start)
  return (user + system) / 1_000
}

function randomBatches(): { payload: Uint8Array }[] {
  const start = randomInt(noise.length - recordsOfAppend * recordBytes)
  return Array.from({ length: recordsOfAppend }, (_, index) => ({
    payload: noise.subarray(start + index * recordBytes, start + (index + 1) * recordBytes),
  }))
}

async function measure(path: string): Promise<ChunkCosts> {
  const options = { path, ...(maxChunkBytes !== undefined && { maxChunkBytes }) }
  await createLogSet({ path })
  const before = bytesWritten()
  const appendMs = await cpuMsOf(async () => {
    await using set = await openLogSet(options)
    for (const name of names) await set.create(name)
    const logs = await Promise.all(names.map((name) => set.open(name)))
    await inSlices(appends, 200, async (from, to) => {
      for (let index = from; index < to; index++) await logs[index % logs.length]!.append(randomBatches())
    })
  })
  const writtenPerByte = (bytesWritten() - before) / (appends * recordsOfAppend * recordBytes)
  const openings = await repeated(5, async () => {
    await nextTurn()
    return cpuMsOf(async () => {
      await using set = await openLogSet(options)
      await Promise.all(names.map((name) => set.open(name)))
    })
  })
  await nextTurn()
  await using set = await openLogSet(options)
  const reclaimMs = await cpuMsOf(() => set.delete('deleted').then(() => set.compact()))
  return { appendMs, writtenPerByte, openMs: median(openings), reclaimMs }
}

finish(await inDirectory(measure, besideRepository))
