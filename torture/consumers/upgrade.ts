import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { eventually, Process } from '@quorate/testkit'
import { startPostgresql } from '@quorate/testkit/postgresql'
import { checkoutOf, fromFlag } from '../campaign/checkout.ts'
import { type Context, defineCampaign, type Outcome } from '../runner/campaign.ts'
import { choice, ignored } from '../runner/flags.ts'
import type { Operations, UpgradeTask } from './upgrade-node.ts'

type Node = Process<Operations, UpgradeTask>

const calls = {
  shared: { start: 'start', stop: 'stop' },
  keyed: { start: 'startKeyed', stop: 'stopKeyed' },
} as const
type Name = keyof typeof calls

const head = join(import.meta.dirname, '..', '..')

/** Upgrades three processes that share a consumer. While they are mixed, each holds it in turn, under each leader. They also share a consumer with a key, and are rolled back. */
async function runUpgrade({
  from,
  log,
  directory,
}: Context & { readonly from: string; readonly log: string }): Promise<Outcome> {
  using old = checkoutOf(from)
  // PostgreSQL does not run as root.
  chmodSync(directory, 0o755)
  await using server = log === 'quorum' ? undefined : await startPostgresql(directory, [])
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const file = join(import.meta.dirname, 'upgrade-node.ts')
  const nodes = [1, 2, 3].map((id): Node => new Process(file, join(directory, `node-${id}`)))
  const violations: string[] = []
  let handovers = 0
  try {
    const common = { root: old.root, isNew: false, peers, database: server?.connection }
    await Promise.all(
      nodes.map((node, index) =>
        node.restart({ ...common, id: index + 1, path: join(directory, `data-${index}`) }),
      ),
    )
    const names: readonly Name[] = ['shared', 'keyed']
    for (const node of nodes) for (const name of names) await persist(node, calls[name].start)
    for (const [index, node] of nodes.entries()) {
      await placeAndAwait(node, 'shared')
      // The second is killed, and the others close.
      if (index !== 1) await node.call('close')
      await node.restart({ root: head, isNew: true })
      await persist(node, 'start')
      await persist(node, 'startKeyed')
      if (index === nodes.length - 1) break
      for (const leader of server ? [node] : [node, nodes.at(-1)!]) {
        if (server === undefined) await persist(leader, 'lead')
        for (const holder of [node, nodes.at(-1)!]) {
          for (const name of names)
            if (!(await handOver(nodes, holder, name)))
              violations.push('another release than the holder has handled an event')
          handovers += 1
        }
        for (const call of ['pause', 'resume'] as const) await persist(node, call)
      }
    }
    for (const call of ['pause', 'resume'] as const) await persist(nodes[0]!, call)
    await placeAndAwait(nodes[0]!, 'shared', 'keyed')
    // Each is killed while it holds both names, so that the older release finds what a takeover has stored.
    for (const node of nodes) {
      for (const name of names) await handOver(nodes, node, name)
      await node.restart({ root: old.root, isNew: false })
      for (const name of names) await persist(node, calls[name].start)
      await placeAndAwait(node, ...names)
    }
    const { placed, handled } = await persist(nodes[0]!, 'books')
    for (const name of ['shared', 'keyed'])
      if (
        handled
          .filter(({ consumer }) => consumer === name)
          .map(({ of }) => of)
          .join() !== placed.join()
      )
        violations.push(`the consumer ${name} has not handled each event once and in order`)
    violations.push(...nodes.flatMap(({ failures }) => failures))
    const figures = {
      events: placed.length,
      'handled by the old release': handled.filter(({ isNew }) => !isNew).length,
      'handovers while mixed': handovers,
    }
    return { figures, violations }
  } finally {
    await Promise.all(nodes.map((node) => node.kill()))
  }
}

/** Leaves only `holder` to compete for a while. @returns whether its release has handled the next event */
async function handOver(nodes: readonly Node[], holder: Node, name: Name): Promise<boolean> {
  const others = nodes.filter((node) => node !== holder)
  for (const node of others) await node.call(calls[name].stop)
  await placeAndAwait(holder, name)
  const { handled } = await persist(holder, 'books')
  for (const node of others) await persist(node, calls[name].start)
  return handled.findLast(({ consumer }) => consumer === name)!.isNew === holder.task!.isNew
}

async function placeAndAwait(node: Node, ...names: readonly string[]): Promise<void> {
  for (let count = 0; count < 10; count++) await persist(node, 'place')
  await eventually(`${names.join(' and ')} have caught up`, async () => {
    const { placed, handled } = await node.call('books')
    return names.every((name) =>
      handled.some(({ consumer, of }) => consumer === name && of === placed.at(-1)),
    )
  })
}

/** Repeats a call until it succeeds. */
async function persist<Call extends keyof Operations>(
  node: Node,
  name: Call,
): Promise<Awaited<ReturnType<Operations[Call]>>> {
  let result: unknown
  await eventually(`${name} succeeds`, async () => ((result = await node.call(name as 'place')), true))
  return result as Awaited<ReturnType<Operations[Call]>>
}

export const consumerUpgrade = defineCampaign({
  name: 'consumer-upgrade',
  help: `Upgrades three processes that share a consumer, one at a time.
Fails if an event is missed, repeated or out of order.`,
  flags: {
    from: fromFlag('999d093f'),
    log: choice(['quorum', 'postgresql'], 'what keeps the log'),
    nodes: ignored(3),
    minutes: ignored(1),
    seed: ignored(0),
  },
  run: runUpgrade,
})
