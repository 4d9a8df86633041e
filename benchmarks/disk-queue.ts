/** A queue on disk beside one on the heap, after two fifths of `rows` jobs and beside a table of a fifth; and the room that deletions free. */
import assert from 'node:assert/strict'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { command, openStore, table } from '@quorate/store'
import { z } from 'zod'
import { inDirectory } from './report/in-directory.ts'
import { cpuUntilIdle } from './store/processor.ts'
import { type Benchmark, median, type Row } from './table.ts'

const [queues, takes, perCommand] = [50, 1_000, 1_000]
const range = { queue: z.int(), from: z.int(), to: z.int() }

function queuesIn(storage: 'memory' | 'disk') {
  const fields = { queue: z.int(), id: z.int(), body: z.string() }
  const jobs = table(1, fields, { key: ['queue', 'id'], storage })
  const other = table(2, fields, { key: 'id', storage })
  return {
    jobs,
    other,
    add: command({ jobs }, { ...range, bytes: z.int().default(100) }, (tx, { queue, from, to, bytes }) => {
      for (let id = from; id < to; id++) tx.jobs.set({ queue, id, body: 'j'.repeat(bytes) })
    }),
    remove: command({ jobs }, range, (tx, { queue, from, to }) => {
      for (let id = from; id < to; id++) tx.jobs.delete([queue, id])
    }),
    addOther: command({ other }, range, (tx, { queue, from, to }) => {
      for (let id = from; id < to; id++) tx.other.set({ queue, id, body: 'o'.repeat(400) })
    }),
    take: command({ jobs }, { queue: z.int(), skip: z.int() }, (tx, { queue, skip }) => {
      let left = skip
      for (const job of tx.jobs.prefix([queue])) {
        if (left-- > 0) continue
        tx.jobs.delete([queue, job.id])
        return true
      }
      return false
    }),
  }
}

const uses = ['a stuck head', 'urgent jobs', `${queues} queues`] as const

export const benchmark: Benchmark = async function* ({ runs, rows }) {
  for (const use of uses) {
    const [disk, memory]: [number[], number[]] = [[], []]
    for (let run = 0; run < runs; run++) {
      disk.push(await inDirectory((path) => takeCost('disk', use, rows, path)))
      memory.push(await inDirectory((path) => takeCost('memory', use, rows, path)))
    }
    const values = { value: median(disk), peerValue: median(memory) }
    yield {
      row: `a take with ${use}`,
      unit: 'µs of CPU',
      peer: 'in memory',
      ...values,
      target: 2,
      promise: 'at most',
    }
  }
  yield await inDirectory((path) => freedRow(rows / 50, path))
}

async function inParts(
  from: number,
  to: number,
  run: (part: { from: number; to: number }) => Promise<unknown>,
): Promise<void> {
  for (let at = from; at < to; at += perCommand) await run({ from: at, to: Math.min(to, at + perCommand) })
}

/** All jobs are added before any is deleted, so that they reach the files, and their deletions leave tombstones. */
async function takeCost(
  storage: 'memory' | 'disk',
  use: (typeof uses)[number],
  rows: number,
  path: string,
): Promise<number> {
  await using store = await openStore(queuesIn(storage), { path, commandTimeoutMs: 300_000 })
  const { add, addOther, remove, take } = store.execute
  const count = use === uses[2] ? queues : 1
  const [past, skip] = [Math.ceil((0.4 * rows) / count), Number(use === 'a stuck head')]
  await inParts(0, rows / 5, (part) => addOther({ queue: 0, ...part }))
  for (let queue = 0; queue < count; queue++)
    await inParts(0, past + takes / count, (part) => add({ queue, ...part }))
  for (let queue = 0; queue < count; queue++) await inParts(skip, past, (part) => remove({ queue, ...part }))
  // A snapshot that the jobs have made due would otherwise be charged to the takes.
  await cpuUntilIdle(() => store.snapshot())
  const cpu = await cpuUntilIdle(async () => {
    for (let i = 0; i < takes; i++) {
      if (use === 'urgent jobs') {
        await add({ queue: 0, from: i, to: i + 1 })
        assert.ok(await take({ queue: 0, skip }))
      }
      assert.ok(await take({ queue: i % count, skip }))
    }
  })
  return cpu / takes
}

async function freedRow(rows: number, path: string): Promise<Row> {
  const directory = join(path, 'table-files')
  const bytes = (): number =>
    readdirSync(directory).reduce(
      (sum, name) => sum + (statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0),
      0,
    )
  await using store = await openStore(queuesIn('disk'), { path, commandTimeoutMs: 300_000 })
  await inParts(0, rows, (part) => store.execute.add({ queue: 0, bytes: 4_000, ...part }))
  await cpuUntilIdle(() => store.snapshot())
  const before = bytes()
  await inParts(0, 0.95 * rows, (part) => store.execute.remove({ queue: 0, ...part }))
  await setTimeout(60_000)
  const values = { value: bytes() / 2 ** 20, peerValue: before / 2 ** 20 }
  return {
    row: 'table files a minute after deleting 95%',
    unit: 'MiB',
    peer: 'before',
    ...values,
    target: 0.2,
    promise: 'at most',
  }
}
