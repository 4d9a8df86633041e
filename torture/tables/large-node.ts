/** Runs the steps that its parent asks for. Started with a directory, the number of rows, and the addresses of two nodes. */
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { join } from 'node:path'
import { backupStore, command, openStore, restoreStore, type Store, table } from '@quorate/store'
import { z } from 'zod'

/** What a step cost. */
export interface StepReport {
  readonly wallMs: number
  readonly processorMs: number
  /** Resident, since the process started. */
  readonly peakBytes: number
}

const [directory = '', count, first = '', second = ''] = process.argv.slice(2)
const rows = Number(count)
const rowsPerCommand = 100

const objects = table(
  1,
  {
    bucket: z.string(),
    key: z.string(),
    size: z.int(),
    etag: z.string(),
    mtime: z.date(),
    tier: z.enum(['hot', 'warm', 'cold']),
    meta: z.record(z.string(), z.string()),
  },
  { key: ['bucket', 'key'], index: [['bucket', 'mtime'], 'size'], unique: ['etag'], storage: 'disk' },
)

/** Every tenth row is updated, and the one after it is deleted. Keys and indexes are in random order. */
function rowOf(number: number, isUpdated: boolean) {
  const hex = hash('sha256', String(number))
  const word = (at: number): number => Number.parseInt(hex.slice(at, at + 7), 16)
  return {
    bucket: `bucket-${word(0) % 10}`,
    key: hex.slice(0, 28),
    size: word(isUpdated ? 7 : 14),
    etag: hex.slice(isUpdated ? 28 : 32, isUpdated ? 60 : 64),
    mtime: new Date(Date.UTC(2024, 0, 1) + 100 * word(isUpdated ? 21 : 28)),
    tier: isUpdated ? ('cold' as const) : ('hot' as const),
    meta: { number: String(number) },
  }
}

const change = command(
  { objects },
  { how: z.enum(['load', 'update', 'delete']), from: z.int(), every: z.int() },
  (tx, { how, from, every }) => {
    for (let number = from; number < Math.min(rows, from + rowsPerCommand * every); number += every) {
      const row = rowOf(number, how === 'update')
      if (how === 'delete') tx.objects.delete([row.bucket, row.key])
      else tx.objects.set(row)
    }
  },
)

const definition = { objects, change }
const common = { commandTimeoutMs: 3_600_000 }
const [path, backup] = [join(directory, 'first'), join(directory, 'backup')]
let store: Store<typeof definition>

async function changeAll(how: 'load' | 'update' | 'delete', start: number, every: number): Promise<void> {
  let next = start
  const caller = async (): Promise<void> => {
    for (let from = next; from < rows; from = next) {
      next += rowsPerCommand * every
      await store.execute.change({ how, from, every })
    }
  }
  await Promise.all(Array.from({ length: 8 }, caller))
}

/** Compares the size, a sample by key and by the unique index, and a stretch of each order. */
function check(): void {
  const found = store.image.objects
  const expected = (number: number) => (number % 10 === 1 ? undefined : rowOf(number, number % 10 === 0))
  assert.equal(found.size, rows - Math.ceil((rows - 1) / 10))
  for (let number = 0; number < rows; number += 101) {
    const [{ bucket, key, etag }, row] = [rowOf(number, false), expected(number)]
    assert.deepEqual(found.get([bucket, key]), row)
    assert.deepEqual([...found.where({ etag })], row?.etag === etag ? [row] : [])
  }
  for (const order of [found, found.by('size'), found.by(['bucket', 'mtime'])])
    for (const row of order.range({ limit: 50_000 }))
      assert.deepEqual(row, expected(Number(row.meta['number'])))
}

const steps = {
  async load() {
    store = await openStore(definition, { path, ...common })
    await changeAll('load', 0, 1)
  },
  update: () => changeAll('update', 0, 10),
  delete: () => changeAll('delete', 1, 10),
  reopen: async () => void (store = await openStore(definition, { path, ...common })),
  check: async () => check(),
  'back up': () => backupStore(store, backup),
  async restore() {
    store = await restoreStore(definition, backup, {
      path: join(directory, 'restored'),
      id: 1,
      peers: { 1: first },
      ...common,
    })
  },
  snapshot: () => store.snapshot(),
  async join() {
    const member = { id: 2, peers: { 1: first }, listen: second, start: 'join' } as const
    store = await openStore(definition, { path: join(directory, 'joined'), ...member, ...common })
    await store.barrier()
    await store.members.join()
  },
}

/** The name of a step. */
export type StepRequest = keyof typeof steps

process.on('message', (step: StepRequest) => {
  const [startMs, usage] = [performance.now(), process.cpuUsage()]
  // A rejection ends the process.
  void steps[step]().then(() => {
    const { user, system } = process.cpuUsage(usage)
    const peakBytes = 1024 * process.resourceUsage().maxRSS
    process.send!({
      wallMs: performance.now() - startMs,
      processorMs: (user + system) / 1_000,
      peakBytes,
    } satisfies StepReport)
  })
})
