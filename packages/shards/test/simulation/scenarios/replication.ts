import assert from 'node:assert/strict'
import { sleep } from '@quorate/base'
import { elect } from '../../../../broker/test/shards/simulation/faults/moves.ts'
import { twinOf } from '../../../../broker/test/shards/simulation/machines.ts'
import { keyOf } from '../../../src/format/keys.ts'
import { type Context, ids } from '../context.ts'
import { healed, type Scenarios, served, write } from './scenario.ts'

/** The leader applies a write that reaches no follower. Its requests stay lost. */
async function orphan({ run, system, clients, random }: Context, leader: number): Promise<void> {
  system.wires.intercept = (from) => (from === leader ? 'lost' : undefined)
  const caller = new AbortController()
  void clients.write(0, clients.writer, caller.signal)
  await run.pass(30)
  // A typed client would repeat it, and the next leader would not be idle.
  if (system.hasTables && random.chance(0.5)) caller.abort()
}

/** The leader returns alone on an old copy of its disk, and keeps its leader epoch. */
async function restartAloneOnOldDisk(context: Context, leader: number): Promise<void> {
  const { system, machines } = context
  const old = structuredClone(system.disks.get(leader)!)
  await write(context, 3)
  for (const id of ids) if (id !== leader) await machines.stop(id, true)
  await machines.stop(leader, false)
  system.disks.set(leader, old)
  await machines.start(leader)
}

/** Elections, restarts and copies. */
export const replication: Scenarios = {
  /** The new leader has counted one follower as equal when it adopts the write of the other. */
  idleAdoption: {
    // With a small `recentBytes`, one long mark makes the snapshot necessary.
    needs: { limits: {} },
    async run(context, leader, [next, third]) {
      const { run, system, counts } = context
      await orphan(context, leader)
      const late = sleep(system.cluster.clock, 250)
      system.wires.intercept = (from, to) =>
        from === leader ? 'lost' : from === next && to === leader ? late : undefined
      elect(context, 0, next)
      const isEvicted = await run.within(500, () => !system.partitions[0]!.isr.includes(third), 1)
      assert(!isEvicted, 'a healthy follower has left the ISR')
      await healed(context)
      await run.until('idle replicas differ', () => system.isEqual)
      assert(counts['installed snapshots'] === undefined, 'an election has cost a snapshot')
    },
  },
  /** A read misses the write of a dead leader, which then returns with it. */
  orphanReturns: {
    needs: { mayLose: false },
    async run(context, leader) {
      const { run, machines, clients } = context
      await orphan(context, leader)
      await machines.stop(leader, false)
      await run.pass(10)
      await served(context, () => clients.read(0))
      await healed(context)
    },
  },
  /** The restart empties every server's recent groups. */
  crashDuringWrite: {
    async run(context, leader) {
      const { run, system, counts, profile } = context
      await orphan(context, leader)
      await system.kill(...ids)
      await healed(context)
      await run.until('idle replicas differ', () => system.isEqual)
      // A typed client repeats its call, which a new leader can run before the old one is back. That overwrites the old one's write.
      // Under a minimum of 1, the old leader can run it alone, which leaves both followers two groups behind.
      const copies = profile.minimum === 1 ? 2 : Number(system.partitions[0]!.leader !== leader)
      const allowed = system.hasTables ? copies : 0
      assert((counts['installed snapshots'] ?? 0) <= allowed, 'a crash of all servers has cost a snapshot')
    },
  },
  /** Writes keep arriving while their leader closes. */
  orderlyStop: {
    async run(context, leader) {
      const { run, system, machines, clients, counts } = context
      system.diskFaults.syncMs = 30
      for (let count = 0; count < 100; count++) {
        // The timers also fire while the server stops.
        const begun = sleep(system.cluster.clock, 10 * count)
        void begun.then(() => (machines.running(leader).length > 0 ? clients.write(0) : undefined))
      }
      await run.pass(100)
      const startMs = system.cluster.clock.now()
      await machines.stop(leader, true)
      assert(system.cluster.clock.now() - startMs < 800, 'new requests keep a server from stopping')
      await run.pass(1_000)
      await run.until('requests do not end', () => clients.pending === 0)
      assert(counts['orphaned writes'] === undefined, 'an orderly stop has interrupted a write')
      await healed(context)
    },
  },
  /** After a full stop, the last leader starts first without its replica, and an outdated follower second. */
  lostBesideOutdated: {
    needs: { minimum: 2, mayLose: false },
    async run(context, leader, [outdated, complete]) {
      const { run, system, machines, random, clients } = context
      await machines.stop(outdated, true)
      await write(context, 3)
      for (const id of [complete, leader]) await machines.stop(id, random.chance(0.7))
      system.disks.get(leader)!.replicas.delete(keyOf(system.partitions[0]!))
      for (const id of [leader, outdated]) await machines.start(id)
      await run.settle(clients.write(0))
      await healed(context)
    },
  },
  /** A snapshot takes longer than the recent groups last. */
  longSnapshot: {
    needs: { limits: { recentBytes: 1_500, pieceBytes: 150 } },
    async run(context, _, [follower]) {
      const { run, system, machines, clients } = context
      await machines.stop(follower, true)
      await write(context, 10)
      system.diskFaults.commitMs = 300
      await machines.start(follower)
      const isBack = (): boolean => system.partitions[0]!.isr.includes(follower)
      for (let count = 0; count < 200 && !isBack(); count++) {
        void clients.write(0)
        await run.pass(25)
      }
      assert(isBack(), 'a follower does not catch up under writes')
    },
  },
  /** No follower can tell a leader whose ISR is itself that a clone has replaced it. */
  loneLeaderReplaced: {
    needs: { minimum: 1, mayLose: false },
    async run(context, leader, followers) {
      const { run, system, machines, clients } = context
      for (const id of followers) await machines.stop(id, true)
      await served(context, () => clients.read(0))
      const successor = twinOf(leader)
      system.disks.set(successor, structuredClone(system.disks.get(leader)!))
      await system.start(successor, { id: leader })
      system.cluster.cutOff(leader)
      // The other servers still name the first process, whose writes would make the clone an outdated disk.
      const client = clients.connect([successor], { isCutFrom: (machine) => machine !== successor })
      await served(context, () => clients.write(0, client))
      void clients.read(0)
      await run.pass(50)
      await machines.stop(leader, false)
      system.cluster.network.heal()
      await healed(context)
    },
  },
  /** The leader writes other groups under the sequence numbers that its followers have. */
  sameLeaderEpoch: {
    needs: { minimum: 1, mayLose: true },
    async run(context, leader) {
      await restartAloneOnOldDisk(context, leader)
      await write(context, 4)
      await healed(context)
      await context.run.until('idle replicas differ', () => context.system.isEqual)
    },
  },
  /** A write overtakes the snapshot that the leader is adopting. */
  writeDuringAdoption: {
    needs: { minimum: 1, mayLose: true },
    async run(context, leader, [follower]) {
      const { run, system, machines, clients } = context
      await restartAloneOnOldDisk(context, leader)
      await run.until('the leader does not return', () => machines.isServing(leader))
      system.diskFaults.snapshotMs = 400
      await machines.start(follower)
      await run.within(2_000, () => machines.isServing(follower))
      await run.pass(100)
      const mark = await served(context, () => clients.write(0))
      await run.pass(1_000)
      const list = await served(context, () => clients.read(0))
      assert(list.includes(mark), 'an adoption has undone a later write')
      await healed(context)
    },
  },
  /** A planned election does not wait until the old leader has heard of it. */
  deposedReader: {
    needs: { mayLose: false },
    async run(context, leader, [next]) {
      const { run, system, clients } = context
      await served(context, () => clients.read(0))
      system.cluster.cutOff(leader)
      elect(context, 0, next)
      await run.pass(50)
      const client = clients.connect([next])
      await served(context, () => clients.write(0, client))
      await run.settle(clients.read(0))
      system.cluster.network.heal()
    },
  },
}
