import type { Batch } from '@quorate/base'
import type { StateMachine } from '@quorate/raft'
import t from 'tap'
import type { ApplicationFactory } from '../../src/cluster/application.ts'
import { Cluster } from '../../src/cluster/cluster.ts'
import { runScenario } from '../../src/scenario/scenario.ts'
import { noFaults } from '../no-faults.ts'

class Counter implements StateMachine {
  count = 0

  apply(batches: readonly Batch[]): void {
    for (const batch of batches) this.count += batch.count
  }

  leadership(): void {}

  snapshot(): Iterable<Uint8Array> {
    return [Buffer.from(String(this.count))]
  }

  snapshotMade(): void {}

  async load(contents: AsyncIterable<Uint8Array>): Promise<void> {
    let digits = ''
    for await (const piece of contents) digits += String(Buffer.from(piece))
    this.count = Number(digits)
  }
}

/** Counts records. Whatever node is written to sends it to the leader, in a channel of its own. */
const forwardingCounter: ApplicationFactory = ({ monitor: { reach } }) => ({
  start: (host) => {
    const counter = new Counter()
    const raft = host.openRaft(counter, () => counter.count)
    const channel = host.openChannel<number, boolean>('writes')
    channel.serve((count) =>
      raft.submit(new Uint8Array(1), { count }).then(
        ({ status }) => status === 'committed',
        () => false,
      ),
    )
    let openWrites = 0
    const forward = async (count: number): Promise<void> => {
      const { leaderId } = raft.leadership
      if (leaderId === undefined) return
      openWrites += 1
      const isDone = await channel.request(leaderId, count, { timeoutMs: 1_000 }).catch(() => false)
      openWrites -= 1
      if (isDone) reach.proposalsAcknowledged += 1
    }
    return {
      get openWrites() {
        return openWrites
      },
      write: (_key, count) => host.enter(() => void forward(count)),
      read: () => undefined,
    }
  },
  openClient: () => ({ step: () => undefined }),
})

t.test('application messages pass through the faulty network', async (t) => {
  const cluster = new Cluster({ ...noFaults, application: forwardingCounter })
  for (const node of cluster.nodes) await node.start()
  const follower = cluster.nodes.at(-1)!
  const acknowledged = (count: number) => () => cluster.reach.proposalsAcknowledged === count
  t.ok(await cluster.run(10_000, () => follower.status?.leaderId !== undefined))
  follower.write(1)
  t.ok(await cluster.run(1_000, acknowledged(1)))
  cluster.network.block(follower.id, cluster.leader!.id)
  follower.write(1)
  t.notOk(await cluster.run(900, acknowledged(2)))
  cluster.network.heal()
  follower.write(1)
  t.ok(await cluster.run(1_000, acknowledged(2)))
})

t.test('any application goes through the faults and checks of a seed', async (t) => {
  for (const seed of [1, 5, 11]) {
    const { reach } = await runScenario(seed, { application: forwardingCounter })
    t.ok(reach.elections > 0 && reach.proposalsAcknowledged > 0, `seed ${seed}`)
  }
})

t.test('a Raft node that does not open is noticed, even if its application hides the error', async (t) => {
  const silent: ApplicationFactory = () => ({
    start: (host) => {
      void (async () => host.openRaft(new Counter(), () => 0))().catch(() => undefined)
      return { openWrites: 0, write: () => undefined, read: () => undefined }
    },
    openClient: () => ({ step: () => undefined }),
  })
  const tuning = { ...noFaults.tuning, maxSessions: -1 }
  const cluster = new Cluster({ ...noFaults, tuning, application: silent })
  await cluster.nodes[0]!.start()
  await t.rejects(cluster.run(1), /maxSessions/)
})
