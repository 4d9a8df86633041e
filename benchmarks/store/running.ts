import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { openMemoryLog } from '@quorate/log/memory'
import { localOrdering, openStore, type Store } from '@quorate/store'
import { median } from '../table.ts'
import type { Row } from '../table.ts'
import { definition } from './definition.ts'
import { costOf } from './processor.ts'

const goal = { peer: 'goal', target: 1, promise: 'at most' } as const
const million = 1_000_000

/** A store at work in this process: its commands, its snapshots and its start. */
export async function* runningRows(runs: number): AsyncIterable<Row> {
  for (const keys of [1_000, million]) {
    yield {
      ...goal,
      row: `a command from call to image at ${keys.toLocaleString('en')} keys, 64 in flight, log in memory`,
      value: await measureCommands(keys, runs),
      unit: 'us',
      peerValue: 15,
    }
  }
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, '..', 'node_modules', '.store-'))
  try {
    yield* snapshotRows(join(directory, 'snapshot'))
    yield {
      ...goal,
      row: 'start with 10,000,000 records of history and 100,000 rows',
      value: await measureStart(join(directory, 'history'), runs),
      unit: 's',
      peerValue: 3,
    }
  } finally {
    await rm(directory, { recursive: true })
  }
}

/** Microseconds of the processor that one command takes, the garbage collector's among them. */
async function measureCommands(keys: number, runs: number): Promise<number> {
  const count = 100_000
  await using store = await openStore(definition, { log: localOrdering({ log: await openMemoryLog() }) })
  await fill(store, keys)
  let called = 0
  const caller = async (until: number): Promise<void> => {
    // A prime leads all over the table.
    while (called < until) await store.execute.set({ key: (called++ * 7_919) % keys, value: 'another value' })
  }
  const callers = async (): Promise<void> => {
    const until = called + count
    await Promise.all(Array.from({ length: 64 }, () => caller(until)))
  }
  await callers()
  const each: number[] = []
  for (let run = 0; run < runs; run += 1) each.push(((await costOf(callers)).processorMs * 1_000) / count)
  return median(each)
}

async function* snapshotRows(path: string): AsyncIterable<Row> {
  const store = await openStore(definition, { path })
  await fill(store, million)
  const made = await costOf(() => store.snapshot())
  await store.close()
  const loaded = await costOf(async () => (await openStore(definition, { path })).close())
  for (const [what, { processorMs, heldMs }] of Object.entries({ 'make a snapshot': made, start: loaded })) {
    const row = `${what} of 1,000,000 rows`
    yield { ...goal, row, value: processorMs / 1_000, unit: 's', peerValue: 2 }
    yield {
      ...goal,
      row: `${row}, longest event-loop pause`,
      value: heldMs,
      unit: 'ms',
      peerValue: 20,
    }
  }
}

async function measureStart(path: string, runs: number): Promise<number> {
  const store = await openStore(definition, { path })
  for (let round = 0; round < 100; round += 1) await fill(store, 100_000)
  await store.close()
  const each: number[] = []
  for (let run = 0; run < runs; run += 1) {
    const startedMs = performance.now()
    const again = await openStore(definition, { path })
    each.push((performance.now() - startedMs) / 1_000)
    await again.close()
  }
  return median(each)
}

/** Writes every key below `keys`. */
async function fill({ execute }: Store<typeof definition>, keys: number): Promise<void> {
  const step = 1_000
  for (let from = 0; from < keys; from += step)
    await execute.writeRange({ from, to: from + step, value: 'a value of some length' })
}
