import assert from 'node:assert/strict'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { addUnit, assignUnit, fleet, joinFleet } from '@quorate/coordination'
import { backupStore, command, openStore, restoreStore } from '@quorate/store'
import { until } from '@quorate/testkit'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'

/** The recorded sessions must not end while a test reads them. */
const hourMs = 3_600_000
const soon = { timeoutMs: 30_000 }
/** A member warns of a failing unit, and of a store that closes before it. */
const logger = silentLogger

/** @param joined - receives the id of each member that the placement is told of */
function plane(sessionTimeoutMs: number, joined: string[] = []) {
  const workers = fleet(1, { zone: z.string() }, { sessionTimeoutMs })
  return {
    workers,
    put: command({ workers }, { unit: z.string(), member: z.string().optional() }, (tx, { unit, member }) => {
      if (tx.workers.units.get(unit) === undefined) addUnit(tx.workers, unit)
      if (member !== undefined) assignUnit(tx.workers, unit, member)
    }),
    place: workers.onChange({ workers }, (_tx, change) => {
      for (const { id } of change.joined) joined.push(id)
    }),
  }
}

async function serve(_unit: string, { signal }: { signal: AbortSignal }): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort')
}

/** Leaves a restored store whose fleet has finished its wait after the restore. */
async function writeRestore(path: string): Promise<void> {
  const source = join(path, 'source')
  const file = join(path, 'store.backup')
  {
    await using store = await openStore(plane(1_000), { path: source, ...onDay(0) })
    await store.execute.put({ unit: 'unassigned' })
    await backupStore(store, file)
  }
  await using store = await restoreStore(plane(1_000), file, { path: join(path, 'store'), ...onDay(0.1) })
  await using member = await joinFleet(store, 'workers', { id: 'left', info: { zone: 'a' }, work: serve })
  await until(() => member.state === 'online', soon)
  for (const used of [source, file]) rmSync(used, { recursive: true })
}

/** Two members with open sessions, and units that are unassigned, running, failing and in a hand-over. */
export const fleets: Fixture = {
  async write(path) {
    await writeRestore(path)
    using seen = observed()
    const joined: string[] = []
    const started = new Set<string>()
    const closed = Promise.withResolvers<void>()
    async function work(unit: string): Promise<void> {
      const isFirst = !started.has(unit)
      started.add(unit)
      if (unit === 'failing' && isFirst) throw new Error('the work fails')
      await closed.promise
    }
    const store = await openStore(plane(hourMs, joined), {
      path: join(path, 'store'),
      ...onDay(0.2),
      ...seen.options,
    })
    await using _ann = await joinFleet(store, 'workers', { id: 'ann', info: { zone: 'Köln' }, work, logger })
    await using _bob = await joinFleet(store, 'workers', { id: 'bob', info: { zone: 'b' }, work, logger })
    try {
      await until(() => joined.includes('ann') && joined.includes('bob'), soon)
      for (const unit of ['größer 😀', 'moving']) await store.execute.put({ unit, member: 'ann' })
      await store.snapshot()
      await store.execute.put({ unit: 'failing', member: 'bob' })
      await until(
        () => started.has('moving') && store.image.workers.assignments.get(['bob', 'failing'])?.hasFailed,
        soon,
      )
      await store.execute.put({ unit: 'moving', member: 'bob' })
    } finally {
      // The store closes first, so that the members cannot leave.
      await store.close()
      closed.resolve()
    }
  },
  async read(path) {
    using seen = observed()
    const joined: string[] = []
    await using store = await openStore(plane(hourMs, joined), {
      path: join(path, 'store'),
      ...onDay(1),
      ...seen.options,
    })
    await store.barrier()
    const { members, units, assignments, loads, failures } = store.image.workers
    const contents = {
      members: Array.from(members, ({ id, state, session, instance, timeoutMs, info }) => ({
        id,
        state,
        session,
        instance,
        timeoutMs,
        info,
      })),
      units: [...units],
      assignments: [...assignments],
      loads: [...loads],
      failures: [...failures],
    }
    const tokens: number[] = []
    // Without the recorded `lastRestore`, this member would stay fenced for an hour.
    await using _ = await joinFleet(store, 'workers', {
      id: 'cyd',
      info: { zone: 'c' },
      work: (_unit, { token }) => void tokens.push(token),
      logger,
    })
    try {
      await until(() => joined.includes('cyd'), soon)
      assert.deepEqual(joined, ['cyd'], 'the placement already knows the recorded members')
      await store.execute.put({ unit: 'unassigned', member: 'cyd' })
      await until(() => tokens.length > 0, soon)
      assert.ok(contents.assignments.every(({ token }) => token < tokens[0]!))
    } finally {
      // The member would otherwise wait for the placement to move its unit.
      await store.close()
    }
    return contents
  },
}
