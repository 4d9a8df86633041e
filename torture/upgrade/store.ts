import { chmodSync, copyFileSync, mkdtempDisposableSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import { eventually, Process } from '@quorate/testkit'
import { type PostgresqlServer, startPostgresql } from '@quorate/testkit/postgresql'
import { Client } from 'pg'
import { checkoutOf, fromFlag } from '../campaign/checkout.ts'
import { type Context, defineCampaign, type Outcome } from '../runner/campaign.ts'
import { choice, UsageError } from '../runner/flags.ts'
import { type Member, Writers } from './store-writers.ts'

type Version = 'old' | 'new'

/** Each node is upgraded once. The first is also rolled back while the others are new. */
const steps: readonly (readonly [id: number, to: Version, how: 'close' | 'kill'])[] = [
  [1, 'new', 'close'],
  [2, 'new', 'kill'],
  [3, 'new', 'close'],
  [1, 'old', 'kill'],
  [1, 'new', 'close'],
]
const pauseMs = 1_000

/** The enum of each deployment. No row has `trial`, and some have `team` once it exists. */
const plans = {
  first: ['paid', 'trial'],
  wider: ['paid', 'trial', 'team'],
  narrower: ['paid', 'team'],
  tooNarrow: ['paid'],
}

/** Loses the primary's last writes. @returns the violations */
async function promote(
  primary: PostgresqlServer,
  nodes: readonly Member[],
  directory: string,
): Promise<string[]> {
  await using standby = await startPostgresql(directory, [], primary)
  await standby.kill()
  const lost = await Array.fromAsync([1, 2, 3], (count) => nodes[0]!.call('pay', `lost/${count}`))
  await Promise.all(nodes.map((node) => node.kill()))
  await primary.kill()
  await standby.start()
  const client = new Client(standby.connection)
  await client.connect()
  await client.query('select pg_promote()').finally(() => client.end())
  await Promise.all(nodes.map((node) => node.restart({ database: standby.connection })))
  const tokens = await Array.fromAsync(nodes, (node, i) => node.call('pay', `promoted/${i}`))
  const { rows } = await nodes[0]!.call('contents')
  await Promise.all(nodes.map((node) => node.kill()))
  if (rows.some(({ key }) => key.startsWith('lost/'))) return ['the standby did not lag']
  return Math.min(...tokens) > Math.max(...lost) ? [] : ['a fencing token has repeated after the promotion']
}

async function run(
  options: Context & { readonly from: string | undefined; readonly log: string },
): Promise<Outcome> {
  const { from, log, directory } = options
  if (from === undefined) throw new UsageError('--from must name the commit of the last release')
  using old = checkoutOf(from)
  using copy = mkdtempDisposableSync(join(old.root, 'torture', 'upgrade-'))
  const files = { new: join(import.meta.dirname, 'store-node.ts'), old: join(copy.path, 'store-node.ts') }
  copyFileSync(files.new, files.old)
  // PostgreSQL does not run as root.
  chmodSync(directory, 0o755)
  await using server = log === 'quorum' ? undefined : await startPostgresql(directory, [])
  await using processes = new AsyncDisposableStack()
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const all: Member[] = []
  const start = async (version: Version, id?: number): Promise<Member> => {
    const name = id === undefined ? `${version}-client` : `node-${id}`
    const task = {
      ...(id && { id }),
      path: join(directory, name, 'data'),
      peers,
      plans: plans.first,
      database: server?.connection,
    }
    const member: Member = processes.use(new Process(files[version], join(directory, name), { task }))
    all.push(member)
    await member.start()
    return member
  }

  const nodes = new Map(await Promise.all([1, 2, 3].map(async (id) => [id, await start('old', id)] as const)))
  const writers = new Writers()
  processes.defer(() => writers.stop())
  for (const id of nodes.keys()) writers.add(`node-${id}`, () => nodes.get(id)!)
  for (const version of ['old', 'new'] as const) {
    const client = await start(version)
    writers.add(`${version}-client`, () => client)
  }
  for (const [id, version, how] of steps) {
    await delay(pauseMs)
    if (how === 'close') await nodes.get(id)!.call('close')
    await nodes.get(id)!.kill()
    nodes.set(id, await start(version, id))
    for (const [each, node] of server === undefined ? nodes : []) {
      await eventually(`node ${each} leads`, async () => (await node.call('lead'), true))
      await delay(pauseMs / 2)
    }
  }
  writers.add('team', () => nodes.get(1)!)
  for (const next of [plans.wider, plans.narrower])
    for (const node of nodes.values()) {
      await node.restart({ plans: next })
      await delay(pauseMs)
    }
  const first = nodes.get(1)!
  await first.restart({ plans: plans.tooNarrow }).catch(() => undefined)
  const isRefused = readFileSync(join(directory, 'node-1', 'output'), 'utf8').includes(
    'STORE_DEFINITION_CHANGED',
  )
  await first.restart({ plans: plans.narrower })
  await delay(pauseMs)
  await writers.stop()

  const violations = [...writers.violations, ...all.flatMap(({ failures }) => failures)]
  if (!isRefused) violations.push('a node has opened with an enum that lacks a stored value')
  if (new Set(writers.tokens).size < writers.tokens.length) violations.push('a fencing token has repeated')
  let lost = 0
  for (const [id, node] of nodes) {
    const { rows, events } = await node.call('contents')
    const keys = new Set(rows.flatMap(({ key, cents }) => (cents === 400 ? [key] : [])))
    lost = Math.max(lost, writers.acknowledged.filter((key) => !keys.has(key)).length)
    if (events.length !== keys.size || !events.every((key) => keys.delete(key)))
      violations.push(`node ${id} does not have one event for each row`)
  }
  if (lost > 0) violations.push(`${lost} acknowledged writes are lost or wrong`)
  const byWriter = Map.groupBy(writers.acknowledged, (key) => key.split('/')[0])
  if (byWriter.size < 6) violations.push('a node or a client has never written')
  if (server !== undefined) violations.push(...(await promote(server, [...nodes.values()], directory)))
  const figures = {
    acknowledged: writers.acknowledged.length,
    'acknowledged and lost': lost,
    'longest call in ms': Math.round(writers.longestCallMs),
  }
  return { figures, violations }
}

export const storeUpgrade = defineCampaign({
  name: 'store-upgrade',
  help: `Upgrades the three nodes of a store from the last release, one at a time, and rolls one back. Then it deploys a wider and
a narrower enum, and tries one that lacks a stored value. On PostgreSQL, it finally promotes a lagging standby.
Every node, and a client of each version, writes throughout. In a quorum, each voter leads after each step. Fails if an
acknowledged write is lost or runs twice, if a running node stops, if a fencing token repeats, or if a call fails with another error than that of a restart.`,
  flags: { from: fromFlag(undefined), log: choice(['quorum', 'postgresql'], 'what keeps the log') },
  run,
})
