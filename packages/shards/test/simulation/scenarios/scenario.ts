import assert from 'node:assert/strict'
import { type Context, ids } from '../context.ts'
import type { Profile } from '../profile.ts'

/**
 * A situation that random faults seldom reach, or a promise that holds only without other faults. Most seeds begin with one. It gets the
 * servers of shard 0, whose replicas are equal and idle.
 */
export interface Scenario {
  /** It overrides what the seed has drawn. */
  readonly needs?: Partial<Profile>
  readonly run: (context: Context, leader: number, followers: readonly [number, number]) => Promise<void>
}

export type Scenarios = Readonly<Record<string, Scenario>>

/** Resolves with the result of a request that must succeed, if need be after several timeouts. */
export async function served<Result>(
  { system }: Context,
  request: () => Promise<Result | undefined>,
): Promise<Result> {
  for (let attempt = 0; attempt < 5; attempt++) {
    const result = await system.cluster.clock.settle(request())
    if (result !== undefined) return result
  }
  return assert.fail('stall: the shard serves no request')
}

export async function write(context: Context, count: number, shard = 0): Promise<void> {
  for (let index = 0; index < count; index++) await served(context, () => context.clients.write(shard))
}

export async function healed({ run, system, machines }: Context): Promise<void> {
  system.wires.intercept = () => undefined
  for (const id of ids) await machines.start(id)
  await run.until('the servers do not return', () => ids.every((id) => machines.isServing(id)))
  await run.until('the ISRs do not fill', () => system.isHealed)
}

/** Shard 0 must serve a write and a read within `maxMs`, again and again until `work` ends. */
export async function keepsServing<Result>(
  context: Context,
  work: Promise<Result>,
  maxMs = 200,
): Promise<Result> {
  const { run, system, clients } = context
  const { clock } = system.cluster
  let isDone = false
  const done = work.finally(() => (isDone = true))
  do {
    const startMs = clock.now()
    await write(context, 1)
    await served(context, () => clients.read(0))
    assert(clock.now() - startMs <= maxMs, 'one shard holds up another')
  } while (!(await run.within(200, () => isDone)))
  return done
}
