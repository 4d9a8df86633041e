/** All members of a fleet in one process. Each is a client with its own connections. */
import { once } from 'node:events'
import { errorCode, silentLogger } from '@quorate/base'
import { type Hold, joinFleet } from '@quorate/coordination'
import { connectStore, type StoreClient } from '@quorate/store'
import { readTask, serve, until } from '@quorate/testkit'
import { definition, machineMs, memberName, unitName } from './definition.ts'

export interface MembersTask {
  readonly peers: readonly string[]
  readonly members: number
  readonly units: number
}

/** One process does the work of all members, and would miss their deadlines if all of them connected at once. */
const joinsInFlight = 50

const task = readTask() as MembersTask
const { peers } = task
const operator = connectStore(definition, { peers, commandTimeoutMs: 60_000 })
const clients = new Map<string, StoreClient<typeof definition>>()
/** The member that runs each unit. */
const owners = new Map<string, string>()
/** The units that each member runs. */
const running = new Map<string, Set<string>>()
/** Is called with the time of a unit's next start. */
const awaited = new Map<string, (atMs: number) => void>()
let starts = 0
let fencedCalls = 0
let overlaps = 0
let moves = 0
let units = 0
for (let index = 0; index < task.members; index += 1) {
  clients.set(memberName(index), connectStore(definition, { peers }))
  running.set(memberName(index), new Set())
}

async function work(member: string, unit: string, { signal }: Hold): Promise<void> {
  if (owners.has(unit)) overlaps += 1
  owners.set(unit, member)
  running.get(member)!.add(unit)
  starts += 1
  awaited.get(unit)?.(machineMs())
  awaited.delete(unit)
  await once(signal, 'abort')
  if (errorCode(signal.reason) === 'COORDINATION_SESSION_LOST') fencedCalls += 1
  owners.delete(unit)
  running.get(member)!.delete(unit)
}

function nextStart(unit: string): Promise<number> {
  return new Promise((resolve) => awaited.set(unit, resolve))
}

function add(count: number): Promise<void> {
  return operator.execute.add({ units: Array.from({ length: count }, () => unitName(units++)) })
}

async function move(unit: string, to: string): Promise<void> {
  await Promise.all([nextStart(unit), operator.execute.move({ unit, to })])
}

/** Calls `step` again and again for `ms`. @returns how often */
async function repeat(ms: number, step: () => Promise<unknown>): Promise<number> {
  const endMs = machineMs() + ms
  let count = 0
  for (; machineMs() < endMs; count += 1) await step()
  return count
}

const operations = {
  /** Resolves when every member is online. */
  async join(): Promise<number> {
    const logger = { ...silentLogger, warn: console.warn }
    const waiting = clients.entries()
    const joinInTurn = async (): Promise<void> => {
      for (const [id, client] of waiting)
        await joinFleet(client, 'workers', { id, logger, work: (unit, hold) => work(id, unit, hold) })
    }
    await Promise.all(Array.from({ length: joinsInFlight }, joinInTurn))
    return clients.size
  },

  /** Adds the units, and resolves when each member runs its share. @returns the calls of `work` so far */
  async place(): Promise<number> {
    while (units < task.units) await add(Math.min(1_000, task.units - units))
    await until(() => [...running.values()].every(({ size }) => size === task.units / task.members), {
      timeoutMs: Infinity,
    })
    return starts
  },

  /** Moves one unit at a time for `ms`, and waits for each to start. Every second move restores the balance. @returns how many */
  async move(ms: number): Promise<number> {
    const pairs = await repeat(ms, async () => {
      // Primes, so that the moves visit all units and members.
      const unit = unitName((++moves * 7_919) % task.units)
      const from = owners.get(unit)!
      const index = (moves * 613) % task.members
      await move(unit, memberName(memberName(index) === from ? (index + 1) % task.members : index))
      await move(unit, from)
    })
    return 2 * pairs
  },

  /** Adds one unit at a time for `ms`, and waits until the placement has started it. @returns how many */
  add: (ms: number): Promise<number> => repeat(ms, () => Promise.all([nextStart(unitName(units)), add(1)])),

  /** Closes the connections of a member, which does not leave the fleet. @returns when the last of its units has started again */
  async lose(member: string): Promise<number> {
    const restarts = Array.from(running.get(member)!, nextStart)
    await clients.get(member)!.close()
    return Math.max(...(await Promise.all(restarts)))
  },

  /** The calls of `work` that were aborted because a session was not renewed, or that began before the previous one had returned. */
  disturbedCalls: async (): Promise<number> => fencedCalls + overlaps,
}

export type MembersOperations = typeof operations

serve(operations)
