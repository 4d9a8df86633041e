import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { Clock } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { connectStore, openStore } from '@quorate/store'
import { memoryNetwork } from '@quorate/transport-memory'
import { accounts, bookingOf } from '../event-store/accounts.ts'
import { callsOf, openOrders } from '../event-store/orders/on-quorate.ts'
import { appendOf, idOf } from '../event-store/orders/workload.ts'
import { openInProcess } from '../quorum/in-process.ts'
import { onLog, type RecordStore } from '../log/record-stores.ts'
import { fillStore } from '../store/fill-table.ts'
import { catalogueOnDisk, coveredCatalogue, mixed, workloads } from '../store/tables.ts'

/** Prepares the operation with this number. Only what it returns is counted. */
type Operations = (index: number) => () => unknown

interface Place {
  readonly path: string
  readonly clock: Clock
}

/** A hot path. */
interface Path {
  readonly row: string
  readonly callers: number
  /** The operations that warm the compiler up, and those that are counted. */
  readonly sizes: readonly [warming: number, counted: number]
  /** What one counted operation stands for. @default 1 */
  readonly items?: number
  readonly open: (place: Place) => Promise<Operations>
}

const patient = { commandTimeoutMs: 600_000, minFreeBytes: 0 }
const storedEvents = 5_000
const streamLength = 10
const customers = storedEvents / streamLength
const storedRows = 10_000
const loggedRecords = 20_000

async function appends(place: Place): Promise<Operations> {
  const store = await openOrders({ ...place, ...patient })
  const { append } = callsOf(() => store)
  return (index) => append.bind(undefined, appendOf(idOf('order', index), index % 2_000, 0))
}

/** @param tagOf - selects the events of a read */
async function reads(place: Place, tagOf: (index: number) => string | undefined): Promise<Operations> {
  const store = await openOrders({ ...place, ...patient })
  const { append, read } = callsOf(() => store)
  await Promise.all(
    Array.from({ length: storedEvents }, (_, i) => append(appendOf(idOf('order', i), i % customers, 0))),
  )
  return (index) => {
    const tag = tagOf(index)
    return async () => {
      let count = 0
      await read(tag, () => (count += 1))
      assert.equal(count, tag === undefined ? storedEvents : streamLength)
    }
  }
}

async function ranges(place: Place, definition: typeof catalogueOnDisk): Promise<Operations> {
  const options = { ...place, ...patient }
  {
    await using loading = await openStore(definition, options)
    await fillStore(loading, workloads.catalogue.rowOf, storedRows)
  }
  const bySize = (await openStore(definition, options)).image.rows.by('size' as never)
  return (index) => {
    const from = mixed(index, 1) % 90_000_000
    return () => assert.equal([...bySize.range({ from, limit: 100 } as never)].length, 100)
  }
}

/** A log that has had a random read. That frees a buffer, after which V8 checks every buffer for that. */
async function readLog(path: string): Promise<RecordStore> {
  const records = await onLog(path)
  for (let count = 0; count < loggedRecords; count += 1_000) await records.append(1_000)
  await records.read(1, 1)
  return records
}

async function forwarded({ path, clock }: Place): Promise<Operations> {
  const { openMonitor } = await import('@quorate/monitor')
  const network = memoryNetwork({ clock })
  const peers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }
  const open = async (id: 1 | 2 | 3) =>
    openStore(accounts, {
      ...patient,
      id,
      peers,
      clock,
      path: join(path, peers[id]),
      transport: network.transport(peers[id]),
      history: 'permanent',
      monitor: await openMonitor({ host: '127.0.0.1', port: 0, console: false }),
    })
  const stores = await Promise.all([open(1), open(2), open(3)])
  await stores[0].execute.book(bookingOf(0))
  const follower = stores[0].members.view().leaderId === 1 ? stores[1] : stores[0]
  return (index) => follower.execute.book.bind(undefined, bookingOf(index))
}

async function fromClient(place: Place): Promise<Operations> {
  const { definition, rowOf } = workloads.orders
  const peers = { 1: await freeAddress() }
  await openStore(definition, { ...place, ...patient, id: 1, peers })
  const { execute } = connectStore(definition, {
    peers,
    clock: place.clock,
    commandTimeoutMs: patient.commandTimeoutMs,
  })
  await execute.put(rowOf(0))
  return (index) => execute.put.bind(undefined, rowOf(index))
}

/** By the name that `--path` takes. */
export const paths: Readonly<Record<string, Path>> = {
  append: { row: 'append, 64 callers', callers: 64, sizes: [6_400, 3_200], open: appends },
  'single-append': { row: 'append, 1 caller', callers: 1, sizes: [6_000, 1_500], open: appends },
  entity: {
    row: 'command with an entity, 64 callers',
    callers: 64,
    sizes: [6_400, 3_200],
    async open(place) {
      const { execute } = await openStore(accounts, { ...place, ...patient, history: 'permanent' })
      return (index) => execute.book.bind(undefined, bookingOf(index))
    },
  },
  forwarded: {
    row: 'the same at a follower of three nodes with monitors',
    callers: 64,
    sizes: [6_400, 3_200],
    open: forwarded,
  },
  table: {
    row: 'command on a table with 2 indexes, 500 callers',
    callers: 500,
    sizes: [15_000, 10_000],
    async open(place) {
      const { definition, rowOf } = workloads.orders
      const { execute } = await openStore(definition, { ...place, ...patient })
      return (index) => execute.put.bind(undefined, rowOf(index))
    },
  },
  client: { row: 'the same from a client over TCP', callers: 500, sizes: [15_000, 10_000], open: fromClient },
  stream: {
    row: 'read a stream of 10',
    callers: 1,
    sizes: [6_000, 2_000],
    open: (place) => reads(place, (index) => `customer:${idOf('customer', mixed(index, 1) % customers)}`),
  },
  scan: {
    row: 'scan, for each event',
    callers: 1,
    sizes: [10, 6],
    items: storedEvents,
    open: (place) => reads(place, () => undefined),
  },
  range: {
    row: '100 rows by an index of a disk table',
    callers: 1,
    sizes: [600, 300],
    open: (place) => ranges(place, catalogueOnDisk),
  },
  'covering-range': {
    row: 'the same by a covering index',
    callers: 1,
    sizes: [600, 300],
    open: (place) => ranges(place, coveredCatalogue),
  },
  'log-append': {
    row: 'append to the log, 64 callers',
    callers: 64,
    sizes: [32_000, 32_000],
    async open({ path }) {
      const records = await readLog(path)
      return () => () => records.append(1)
    },
  },
  'log-replay': {
    row: 'replay of the log, for each record',
    callers: 1,
    sizes: [10, 10],
    items: loggedRecords,
    async open({ path }) {
      const records = await readLog(path)
      return () => () => records.replay()
    },
  },
  commit: {
    row: 'Raft commit on three voters, 1 in flight',
    callers: 1,
    sizes: [6_000, 2_000],
    async open({ clock }) {
      const quorum = await openInProcess(clock)
      const value = Buffer.alloc(256, 7)
      const commit = (resolve: (offset: number) => void): void => {
        quorum.onCommitted = resolve
        quorum.leader.propose(value)
      }
      return () => () => new Promise(commit)
    },
  },
}
