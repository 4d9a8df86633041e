import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freeAddress, seededRandom } from '@quorate/base/testing'
import { eventually, Process, startProxy } from '@quorate/testkit'
import { type PostgresqlServer, startPostgresql } from '@quorate/testkit/postgresql'
import type { Outcome } from '../../runner/campaign.ts'
import type { EventsOptions } from '../campaign.ts'
import { ownRoot, type Place, poolOf, type Task } from '../task.ts'
import { buildApplication } from './build.ts'
import { judge } from './judge.ts'
import type { Operations } from './process.ts'
import { type Member, Workload } from './workload.ts'

/** Options of {@link runVersions}. */
export interface VersionsOptions extends Omit<EventsOptions, 'oldRoot'> {
  readonly log: 'quorum' | 'postgresql'
  readonly minutes: number
}

const ids = [1, 2, 3, 4, 5]

/** Upgrades and rolls back three nodes and two clients at random, under writes and kills. On PostgreSQL, all five are nodes. */
export async function runVersions({
  directory,
  seed,
  report,
  log,
  minutes,
}: VersionsOptions): Promise<Outcome> {
  await using stack = new AsyncDisposableStack()
  const random = seededRandom(seed)
  const database = log === 'postgresql' ? await startDatabase(stack) : undefined
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const builds = await Promise.all(
    [1, 2, 3].map((version) =>
      Promise.all([0, 1].map((variant) => buildApplication(directory, version, variant))),
    ),
  )
  const members = ids.map((id): Member => {
    const process = new Process<Operations, Task>(
      join(import.meta.dirname, 'process.ts'),
      join(directory, `process-${id}`),
    )
    const path = join(directory, `data-${id}`)
    const place: Place = database
      ? {
          connection: database.connection,
          name: 'ledger',
          isListening: id <= 3,
          ...(id % 2 === 1 && { indexPath: path }),
        }
      : { id, peers, path }
    process.task = { root: ownRoot, place, isClient: id > 3 }
    stack.defer(() => process.kill())
    return { process, version: 1 }
  })
  const workload = new Workload(members, seededRandom(seed + 1))
  stack.defer(() => workload.stop())
  const counts = { upgrades: 0, rollbacks: 0, kills: 0, 'replaced disks': 0, promotions: 0 }
  const restart = async (member: Member, version: number): Promise<void> => {
    await member.process.kill()
    counts[version > member.version ? 'upgrades' : version < member.version ? 'rollbacks' : 'kills'] += 1
    member.version = version
    await member.process.restart({ build: random.pick(builds[version - 1]!) })
  }
  const replaceDisk = async (member: Member): Promise<void> => {
    const { process } = member
    const place = process.task!.place as Place & { readonly path: string }
    await process.kill()
    await rm(place.path, { recursive: true })
    await process.restart({ place: { ...place, start: 'join' } })
    await sleep(random.between(0, 300))
    await restart(member, member.version)
    await eventually('the node has joined', () => process.call('join').then(() => true))
    counts['replaced disks'] += 1
  }

  await Promise.all(members.map(({ process }) => process.restart({ build: builds[0]![0]! })))
  const nodes = database ? members : members.slice(0, 3)
  const first = members[0]!.process
  await eventually('the history is on', () => first.call('read', { filter: {}, timeoutMs: 5_000 }))
  // The log keeps a row that version 3 cannot fold.
  await first.call('setOwner', { account: 0 })
  await first.call('setOwner', { account: 0, owner: 'ann' })
  for (const { process } of nodes) await process.call('snapshot')
  workload.start()

  const beganMs = performance.now()
  const progress = (): number => (performance.now() - beganMs) / (minutes * 60_000)
  for (
    let version = 2;
    progress() < 1;
    version = random.pick([1, 2, 3].filter((other) => other !== version))
  ) {
    report(`rolling to version ${version}`)
    // Some rollouts are abandoned halfway.
    for (const member of random.shuffled(members).slice(0, random.chance(0.3) ? 2 : undefined)) {
      await restart(member, version)
      await sleep(random.between(200, 2_000))
      if (random.chance(0.2))
        await random
          .pick(nodes)
          .process.call('snapshot')
          .catch(() => undefined)
    }
    await sleep(random.between(1_000, 5_000))
    const victim = random.pick(nodes)
    await (database === undefined && random.chance(0.4)
      ? replaceDisk(victim)
      : restart(victim, victim.version))
    if (database !== undefined && counts.promotions === 0 && progress() > 0.4) {
      report('promoting a standby that is behind')
      const count = workload.seen.writes.length
      await database.promote(
        () => eventually('the standby is behind', () => workload.seen.writes.length > count + 30),
        () => (workload.isAfterPromotion = true),
      )
      counts.promotions += 1
      await sleep(3_000)
    }
    for (const member of members) if (!member.process.isOpen) await restart(member, member.version)
  }

  for (const member of members) await restart(member, 3)
  await workload.stop()
  const read = (filter: Parameters<Operations['read']>[0]['filter']) =>
    first.call('read', { filter, timeoutMs: 60_000 })
  // A write whose outcome is unknown cannot follow a later one.
  await eventually('the store takes writes', () =>
    first.call('setOwner', { account: 1, owner: 'bob' }).then(() => true),
  )
  await eventually('every event has the new tags', () => read({ tags: ['region:1'] }))
  const history = await read({})
  for (const subscriber of workload.seen.subscribers)
    await eventually('the subscriber has caught up', () => workload.follow(subscriber, members[0]!))
  const { writes, reads } = workload.seen
  const { violations, lost } = judge(history, workload.seen, counts.promotions > 0)
  const figures = {
    ...counts,
    events: history.length,
    'events of the new type': history.filter(({ type }) => type === 'Charged').length,
    'acknowledged writes': writes.length,
    'of them lost in the promotion': lost,
    'conditions checked': writes.filter(({ filter }) => filter).length,
    'reads checked': reads.length,
    ...Object.fromEntries([...workload.errors].map(([code, count]) => [`calls that got ${code}`, count])),
  }
  const stops = members.flatMap(({ process }) => process.failures)
  return { figures, violations: [...violations, ...stops, ...workload.violations] }
}

/** A primary and an asynchronous standby behind one address. */
async function startDatabase(stack: AsyncDisposableStack) {
  const primary = stack.use(await startPostgresql())
  const standby = stack.use(await startPostgresql(undefined, undefined, primary))
  const socketOf = ({ connection }: PostgresqlServer) => ({ path: `${connection.host}/.s.PGSQL.5432` })
  const proxy = stack.use(await startProxy(socketOf(primary)))
  return {
    connection: { ...primary.connection, host: '127.0.0.1', port: proxy.port },
    async promote(fallBehind: () => Promise<void>, onSwitch: () => void): Promise<void> {
      await standby.kill()
      await fallBehind()
      await primary.kill()
      await standby.start()
      const pool = poolOf(standby.connection)
      // Replay cancels the queries of a standby that is catching up.
      await eventually(
        'the standby is promoted',
        async () => (await pool.query('select not pg_is_in_recovery() or pg_promote() as done')).rows[0].done,
      )
      await pool.end()
      proxy.target = socketOf(standby)
      proxy.reset()
      onSwitch()
    },
  }
}
