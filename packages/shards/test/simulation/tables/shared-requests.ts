import assert from 'node:assert/strict'
import { sleep } from '@quorate/base'
import { elect } from '../../../../broker/test/shards/simulation/faults/moves.ts'
import { keyOf } from '../../../src/format/keys.ts'
import { collectApi } from '../../../src/protocol/batch-apis.ts'
import { confirmApi } from '../../../src/protocol/frame-apis.ts'
import type { Context } from '../context.ts'
import { healed, type Scenarios, served, write } from '../scenarios/scenario.ts'

const needs = { mayLose: false, isAligned: true, minimum: 2 } as const

/** The topic may be deleted next, and the history then has only what a client has seen. */
async function observe(context: Context): Promise<string[]> {
  await served(context, () => context.clients.read(1))
  return served(context, () => context.clients.read(0))
}

function hang({ system }: Context, machine: number, shard: number, method: string): () => void {
  return system.storages.get(machine)!.disturbances.hang(keyOf(system.partitions[shard]!), method)
}

async function assertPrompt({ run }: Context, call: Promise<unknown>): Promise<void> {
  let result: unknown
  void call.then((given) => (result = given))
  assert(await run.within(200, () => result !== undefined, 5), 'one shard holds up another')
}

/** Another server takes a write of shard 0, and its leader does not hear of that. */
async function depose(context: Context, leader: number, followers: readonly number[]): Promise<void> {
  const { run, system, clients } = context
  system.cluster.cutOff(leader)
  // After a mere election, the write would wait for the old leader to leave the ISR.
  await run.settle(system.move(0, [...followers]))
  await run.pass(50)
  const client = clients.connect(followers)
  await served(context, () => clients.write(0, client))
}

/** The requests that many shards share; see decision 107. */
export const sharedRequests: Scenarios = {
  /** A frame holds about four groups. The load stays on all shards for the faults that follow. */
  fullFrames: {
    needs: { ...needs, shards: 24, limits: { groupBytes: 1_500 } },
    async run({ run, system, clients, counts }) {
      clients.shards = [...system.names.keys()].slice(0, -2)
      for (let count = 0; count < 4; count++) {
        for (const shard of clients.shards) clients.send(shard, 2)
        await run.until('requests do not end', () => clients.pending === 0)
      }
      assert(counts['frames with several groups']! >= 10, 'the shards share no frames')
    },
  },
  /** An export outlasts an election, and then hangs in a replica that now follows. */
  busyFollower: {
    needs: { ...needs, limits: { pieceBytes: 150 } },
    async run(context, leader, [next]) {
      const { run, system, clients, counts } = context
      await write(context, 45)
      const pieces = clients.reader.export(system.names[0]!)[Symbol.asyncIterator]()
      await run.settle(pieces.next())
      for (const shard of [0, 1]) elect(context, shard, next)
      await run.pass(100)
      for (const shard of [0, 1]) await write(context, 1, shard)
      const release = hang(context, leader, 0, 'chunk')
      const exported = Array.fromAsync({ [Symbol.asyncIterator]: () => pieces })
      assert(
        await run.within(500, () => counts['hung storage calls'] !== undefined),
        'the export has not hung',
      )
      void clients.write(0)
      await assertPrompt(context, clients.write(1))
      release()
      await run.settle(exported)
      await healed(context)
    },
  },
  /** The responses to a question are slow, and a read arrives after they have left. */
  slowConfirmation: {
    needs,
    async run(context, leader, followers) {
      const { run, system, clients } = context
      await observe(context)
      const held = sleep(system.cluster.clock, 500)
      system.wires.holdResponse = (from, name) =>
        from === leader && name === confirmApi.name ? held : undefined
      void clients.read(1)
      await run.pass(10)
      await depose(context, leader, followers)
      await run.settle(clients.read(0))
      system.wires.holdResponse = () => undefined
      system.cluster.network.heal()
    },
  },
  /** The followers of a deposed leader restart, and have no metadata yet. */
  forgetfulFollowers: {
    needs,
    async run(context, leader, followers) {
      const { run, system, machines, clients } = context
      const { network, controllerIds } = system.cluster
      await observe(context)
      await depose(context, leader, followers)
      await system.kill(...followers)
      for (const id of followers) {
        for (const controller of controllerIds) network.block(`controller-${controller}`, `broker-${id}`)
        system.cluster.wipeStore(id)
        await machines.start(id)
      }
      await run.pass(100)
      await run.settle(clients.read(0))
      network.heal()
      await healed(context)
    },
  },
  /** One shard hangs on the leader: first beside another in a batch, and then with a whole batch. */
  hungNeighbor: {
    needs,
    async run(context, leader) {
      const { run, clients } = context
      const release = hang(context, leader, 0, 'apply')
      void clients.write(0)
      await assertPrompt(context, clients.write(1))
      for (let count = 0; count < 2; count++) void clients.write(0)
      await run.pass(5)
      await assertPrompt(context, clients.write(1))
      release()
      await healed(context)
    },
  },
  /** One command of a batch takes effect after its client has lost the way to the leader. */
  refusedCollection: {
    needs,
    async run(context, leader) {
      const { run, system, clients } = context
      const release = hang(context, leader, 0, 'apply')
      system.wires.intercept = (_, __, name) => (name === collectApi.name ? 'refused' : undefined)
      const slow = clients.write(0)
      const quick = clients.write(1)
      await run.pass(1)
      system.wires.intercept = (from) => (from === 'client-0' ? 'refused' : undefined)
      await run.settle(quick)
      release()
      await run.settle(slow)
      await healed(context)
      await observe(context)
    },
  },
  /** Two commands of a batch wait behind a slow write, and one is aborted. */
  abortInBatch: {
    needs,
    async run(context, leader) {
      const { run, system, clients } = context
      const before = (await observe(context)).length
      const release = hang(context, leader, 0, 'apply')
      void clients.write(0)
      await run.pass(20)
      const caller = new AbortController()
      void clients.write(0, clients.writer, caller.signal)
      const other = clients.write(0)
      await run.pass(20)
      caller.abort()
      await run.pass(150)
      release()
      assert((await system.cluster.clock.settle(other)) !== undefined, 'an abort has ended another call')
      assert(
        (await observe(context)).length === before + 2,
        'a call that was aborted while it waited has run',
      )
    },
  },
}
