/** A whole read-decide-append: a command with an entity on three nodes, beside Emmett's command handler on PostgreSQL. */
import { openStore } from '@quorate/store'
import { closedLoop } from './log/loads.ts'
import { type Benchmark, median, type Row } from './table.ts'
import { accounts } from './event-store/accounts.ts'
import { inDirectory } from './report/in-directory.ts'
import { ownCpu } from './event-store/orders/workload.ts'
import { loadPeer, onFollower, onPostgresql } from './event-store/stores.ts'

type Booking = { readonly account: string; readonly cents: number; readonly note: string }
type Booked = { readonly type: 'Booked'; readonly data: Booking }

interface Emmett {
  CommandHandler(
    options: object,
  ): (store: unknown, stream: string, decide: (sum: number) => Booked) => Promise<unknown>
}

const loads = [
  ['1 caller', 1, false, 0.6],
  ['64 callers on their own streams', 64, false, 5],
  ['64 callers on one stream', 64, true, 20],
] as const
/** A stream is replaced at this length, so that the peer's reads stay short. */
const streamLength = 20
/** The first 1,600 commands of a process take two to four times as long as later ones. */
const warmUpCommands = 4_000
const longStream = 100_000
const note = 'n'.repeat(120)

export const benchmark: Benchmark = async function* ({ runs, seconds }) {
  for (const [row, callers, isShared, target] of loads) {
    const measure = async (book: (booking: Booking) => Promise<unknown>): Promise<number> => {
      const counts = Array.from({ length: callers }, () => 0)
      const next = (caller: number): Promise<unknown> => {
        const owner = isShared ? 0 : caller
        const length = isShared ? callers * streamLength : streamLength
        return book({ account: `${owner}-${Math.floor(counts[owner]!++ / length)}`, cents: 1, note })
      }
      while (counts.reduce((sum, count) => sum + count) < warmUpCommands)
        await closedLoop(callers, 2 * seconds, next)
      return closedLoop(callers, 2 * seconds, next)
    }
    const [ours, theirs]: [number[], number[]] = [[], []]
    for (let run = 0; run < runs; run += 1) {
      theirs.push(
        await inDirectory((path) => onPostgresql(path, (store) => measure(emmettOn(store)), seconds)),
      )
      ours.push(
        await inDirectory((path) => onFollower(path, 'accounts', ({ execute }) => measure(execute.book))),
      )
    }
    const values = { value: median(ours), peerValue: median(theirs), target }
    yield {
      row: `three nodes: read, decide, append; ${row}`,
      unit: 'commands/s',
      peer: "Emmett's command handler",
      ...values,
    }
  }
  yield await inDirectory((path) => cachedRow(path, runs))
}

function emmettOn(store: unknown): (booking: Booking) => Promise<unknown> {
  const handle = (loadPeer('emmett', 'emmett-postgresql') as Emmett).CommandHandler({
    initialState: () => 0,
    evolve: (sum: number, { data }: Booked) => sum + data.cents,
    // Its default gives up after three conflicts.
    retry: {
      retries: 1_000,
      minTimeout: 1,
      maxTimeout: 200,
      factor: 2,
      randomize: true,
      shouldRetryError: () => true,
    },
  })
  return (data) =>
    handle(store, `account-${data.account}`, (sum) => {
      if (sum + data.cents < 0) throw new Error('too little')
      return { type: 'Booked', data }
    })
}

async function cachedRow(path: string, runs: number): Promise<Row> {
  await using store = await openStore(accounts, { path, history: 'permanent', commandTimeoutMs: 60_000 })
  for (let count = 0; count < longStream; count += 10_000)
    await store.execute.depositMany({ account: 'long', cents: 1, note, count: 10_000 })
  let fresh = 0
  const cost = async (accountOf: () => string): Promise<number> => {
    const [before, count] = [ownCpu(), 2_000]
    for (let index = 0; index < count; index++)
      await store.execute.book({ account: accountOf(), cents: 1, note })
    return (ownCpu() - before) / count
  }
  const both = async (): Promise<number[]> => [await cost(() => 'long'), await cost(() => `new-${fresh++}`)]
  const results: number[][] = []
  for (let run = 0; run <= runs; run += 1) results.push(await both())
  const [value, peerValue] = [0, 1].map((side) => median(results.slice(1).map((each) => each[side]!))) as [
    number,
    number,
  ]
  const row = 'one node: a command on a cached entity of 100,000 events'
  return { row, unit: 'µs of CPU', value, peer: 'a new entity', peerValue, target: 1.5, promise: 'at most' }
}
