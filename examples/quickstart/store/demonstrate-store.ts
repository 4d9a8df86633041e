import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { freeAddress } from '@quorate/base/testing'
import { connectStore } from '@quorate/store'
import { stepTimeoutMs, timed } from '../context.ts'
import type { Report } from '../report.ts'
import { within } from '../within.ts'
import { startBankProcess, type BankProcess } from './bank-process.ts'
import { bank } from './bank.ts'

const ids = [1, 2, 3] as const
const accounts = ['ann', 'bob', 'cy', 'di']
/** The events that each account gets before the kill, and again after it. */
const eventsPerAccount = 50

/**
 * Appends events to a store on three processes, kills its leader meanwhile, and checks that every node has every event once.
 * The processes have ended when it settles.
 *
 * @param directory - receives the data and the output of the nodes
 * @returns the milliseconds from the kill to the commit of the next event
 */
export async function demonstrateStore(
  directory: string,
  report: Report,
  stop: AbortSignal,
): Promise<number> {
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const processes = new Map<number, BankProcess>()
  const step = <Result>(what: string, perform: () => Promise<Result>): Promise<Result> =>
    within(stepTimeoutMs, what, stop, perform)
  const start = async (id: number): Promise<void> => {
    const started = startBankProcess({ id, path: join(directory, `store-${id}`), peers })
    processes.set(id, started)
    await started.ready
  }

  const client = connectStore(bank, { peers, clusterId: 'bank', commandTimeoutMs: stepTimeoutMs })
  const leaderId = async (): Promise<number> => {
    const leader = (await client.members.list()).find(({ isLeader }) => isLeader)
    if (leader === undefined) throw new Error('no node of the store is listed as the leader')
    return leader.id
  }
  let sent = 0
  const deposit = (account: string): Promise<unknown> => client.execute.deposit({ account, receipt: sent++ })
  const depositAll = (): Promise<unknown> =>
    Promise.all(
      accounts.map(async (account) => {
        for (let count = 0; count < eventsPerAccount; count++) await deposit(account)
      }),
    )

  try {
    report.section('Start an event store on three processes')
    await step('the three nodes of the store are open', () => Promise.all(ids.map(start)))
    for (const id of ids) report.say(`store node ${id} is open (pid ${processes.get(id)!.pid}, ${peers[id]})`)
    await step('the first events are committed', depositAll)
    const killedId = await step('the store has a leader', leaderId)
    report.say(`${sent} events appended; store node ${report.bold(String(killedId))} leads`)

    report.section("Kill the store's leader during appends")
    const failOver = async (): Promise<number> => {
      await deposit('ann')
      report.say(`SIGKILL to store node ${killedId}`)
      return timed(() =>
        processes
          .get(killedId)!
          .kill()
          .then(() => deposit('ann')),
      )
    }
    const [failoverMs] = await step('appends resume', () => Promise.all([failOver(), depositAll()]))
    const nextId = await step('the store has a new leader', leaderId)
    report.say(
      `store node ${nextId} leads, and committed an event ${failoverMs.toFixed(0)} ms after the kill`,
    )

    report.section('Restart that node, and read the events on all three')
    await step(`store node ${killedId} is open again`, () => start(killedId))
    const copies = await step('every node has read its events', () =>
      Promise.all(ids.map((id) => processes.get(id)!.receipts())),
    )
    assertComplete(copies, sent)
    report.say(report.good(`each node has all ${sent} acknowledged events, once and in the same order`))
    return failoverMs
  } finally {
    await client.close()
    await Promise.all(Array.from(processes.values(), (running) => running.kill()))
  }
}

/** @throws Error unless the copies are equal, and have each receipt below `count` once */
function assertComplete([first = [], ...others]: readonly (readonly number[])[], count: number): void {
  const expected = Array.from({ length: count }, (_, receipt) => receipt)
  const sorted = first.toSorted((a, b) => a - b)
  if (!isDeepStrictEqual(sorted, expected))
    throw new Error(`the store has ${first.length} events, which are not the ${count} acknowledged ones`)
  if (!others.every((copy) => isDeepStrictEqual(copy, first)))
    throw new Error('the nodes of the store have different events')
}
