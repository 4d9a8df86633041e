/**
 * Commands with an entity at a follower of three nodes, each with a monitor and a process of its own: `three-nodes.ts DIRECTORY`. It
 * sends the microseconds of CPU that a command takes in all three. The other two get an id and the peers, and report their CPU time.
 */
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { openMonitor } from '@quorate/monitor'
import { openStore } from '@quorate/store'
import { ask, nextMessage, startChild, terminate } from '@quorate/testkit'
import { finish, inSlices } from '../report/turns.ts'
import { cpuWhenIdle } from '../store/processor.ts'
import { accounts, bookingOf } from './accounts.ts'

const callers = 64
const warming = 20_000
const counted = 60_000

const [directory = '', id = '1', given] = process.argv.slice(2)
const peers = given
  ? (JSON.parse(given) as Record<number, string>)
  : { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
const others = (given ? [] : ['2', '3']).map((other) =>
  startChild(import.meta.filename, [directory, other, JSON.stringify(peers)], process.execArgv),
)
const opened = Promise.all(others.map((child) => nextMessage(child)))
const store = await openStore(accounts, {
  id: Number(id),
  peers,
  path: join(directory, id),
  history: 'permanent',
  commandTimeoutMs: 120_000,
  monitor: await openMonitor({ host: '127.0.0.1', port: 0 }),
})

/** @returns the CPU time of all three afterwards */
async function book(count: number): Promise<number> {
  await inSlices(count, 5_000, (from, to) => {
    let next = from
    const caller = async (): Promise<void> => {
      while (next < to) await store.execute.book(bookingOf(next++))
    }
    return Promise.all(Array.from({ length: callers }, caller))
  })
  const times = await Promise.all([cpuWhenIdle(), ...others.map((child) => ask(child) as Promise<number>)])
  return times.reduce((sum, cpu) => sum + cpu)
}

process.on('disconnect', () => process.exit())
if (given) {
  process.on('message', () => void cpuWhenIdle().then((cpu) => process.send!(cpu)))
  process.send!('open')
} else {
  await opened
  await store.barrier()
  if (store.members.view().leaderId === 1) await store.members.transferLeadership(2)
  const before = await book(warming)
  const after = await book(counted)
  await Promise.all(others.map((child) => terminate(child)))
  finish((after - before) / counted)
}
