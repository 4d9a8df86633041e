import assert from 'node:assert/strict'
import { sleep } from '@quorate/base'
import { keyOf } from '../../../src/format/keys.ts'
import type { Context } from '../context.ts'
import { healed, type Scenarios, served, write } from '../scenarios/scenario.ts'
import { maxLagMs } from '../system.ts'

const needs = { mayLose: false }

/** The topic may be deleted next, and the history then has only what a client has seen. */
const observe = (context: Context): Promise<unknown> => served(context, () => context.clients.read(0))

/** The history shows a command that has run again, or that is lost. */
export const tableScenarios: Scenarios = {
  /** The state has changed since the repeat was refused. */
  lateAfterRefusal: {
    needs,
    async run(context) {
      const { run, system, clients } = context
      for (let count = 0; count < 6; count++) {
        system.wires.stragglers = clients.refusalShare = 1
        await run.settle(clients.write(0))
        clients.refusalShare = 0
        await write(context, 1)
      }
      await run.pass(2_500)
      await observe(context)
    },
  },
  lateAfterExpiry: {
    needs,
    async run(context) {
      const { run, system } = context
      system.wires.stragglers = 1
      await write(context, 1)
      system.clocks.advanceAll(100_000)
      await write(context, 1)
      await run.pass(2_500)
      await observe(context)
    },
  },
  /** The first attempt takes effect, and its receipt expires before the repeat arrives. */
  repeatAfterExpiry: {
    needs,
    async run(context) {
      const { run, system, clients } = context
      const { wires, cluster, clocks } = system
      wires.stragglers = 1
      const written = clients.write(0, clients.patient)
      await run.within(1_000, () => wires.stragglers === 0, 1)
      const held = sleep(cluster.clock, 2_800)
      wires.intercept = (from) => (from === 'client-2' ? held : undefined)
      await run.pass(2_500)
      clocks.advanceAll(100_000)
      await served(context, () => clients.write(0))
      await run.settle(written)
      wires.intercept = () => undefined
      await observe(context)
    },
  },
  /** The leader's disk hangs, and each of its shards must serve again long before it returns. */
  hungLeader: {
    needs,
    async run(context, leader) {
      const { run, system, clients, random } = context
      const release = system.databases.get(leader)!.hang(random.pick(['before', 'after'] as const))
      for (const shard of [0, 1]) {
        let mark: string | undefined
        void clients.write(shard, clients.patient).then((written) => (mark = written))
        assert(await run.within(2 * maxLagMs, () => mark !== undefined), 'stall: a hung disk holds a shard')
      }
      const isBack = (): boolean => system.partitions.slice(0, 2).some(({ isr }) => isr.includes(leader))
      assert(!(await run.within(3 * maxLagMs, isBack)), 'a server whose disk hangs is in an ISR')
      await observe(context)
      release()
      await healed(context)
    },
  },
  /** The followers store a group whose write fails on the leader, and another command waits for the same position. */
  errorAfterSending: {
    needs,
    async run(context, leader) {
      const { run, system, machines, clients } = context
      const { disturbances } = system.storages.get(leader)!
      const key = keyOf(system.partitions[0]!)
      disturbances.failsOnce.add(key)
      void clients.write(0)
      await run.within(100, () => disturbances.failsOnce.size === 0, 0.5)
      await run.settle(clients.write(0))
      await machines.stop(leader, false)
      await healed(context)
    },
  },
}
