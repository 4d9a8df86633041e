import { chmodSync, copyFileSync, mkdtempDisposableSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { errorCode } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { eventually, Process } from '@quorate/testkit'
import { startPostgresql } from '@quorate/testkit/postgresql'
import { checkoutOf, fromFlag } from '../campaign/checkout.ts'
import { type Context, defineCampaign, type Outcome } from '../runner/campaign.ts'
import { choice, UsageError } from '../runner/flags.ts'
import type { StoreOperations, StoreTask } from './store-node.ts'

type Member = Process<StoreOperations, StoreTask>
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

/** A node that is replaced under a call gives one of these. The writer repeats the call with the same key. */
const interruptions: ReadonlySet<string | undefined> = new Set([
  'PROCESS_ENDED',
  'STORE_CLOSED',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
])

/** Writes through several processes until it is stopped. */
class Writers {
  readonly acknowledged: string[] = []
  readonly violations: string[] = []
  longestCallMs = 0
  readonly #running: Promise<void>[] = []
  #isStopping = false

  add(name: string, member: () => Member): void {
    this.#running.push(this.#write(name, member))
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    await Promise.all(this.#running)
  }

  async #write(name: string, member: () => Member): Promise<void> {
    for (let count = 0; !this.#isStopping;) {
      const key = `${name}/${count}`
      const startMs = performance.now()
      try {
        await member().call('pay', key)
        this.acknowledged.push(key)
        this.longestCallMs = Math.max(this.longestCallMs, performance.now() - startMs)
        count += 1
      } catch (error) {
        if (!interruptions.has(errorCode(error)))
          return void this.violations.push(`${name}: ${String(error)}`)
        await delay(50)
      }
    }
  }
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
  await delay(pauseMs)
  await writers.stop()

  const violations = [...writers.violations, ...all.flatMap(({ failures }) => failures)]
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
  if (byWriter.size < 5) violations.push('a node or a client has never written')
  const figures = {
    acknowledged: writers.acknowledged.length,
    'acknowledged and lost': lost,
    'longest call in ms': Math.round(writers.longestCallMs),
  }
  return { figures, violations }
}

export const storeUpgrade = defineCampaign({
  name: 'store-upgrade',
  help: `Upgrades the three nodes of a store from the last release, one at a time, and rolls one back.
Every node, and a client of each version, writes throughout. In a quorum, each voter leads after each step. Fails if an
acknowledged write is lost or runs twice, or if a call fails with another error than that of a restart.`,
  flags: { from: fromFlag(undefined), log: choice(['quorum', 'postgresql'], 'what keeps the log') },
  run,
})
