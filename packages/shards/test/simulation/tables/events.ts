import assert from 'node:assert/strict'
import { sleep } from '@quorate/base'
import { elect } from '../../../../broker/test/shards/simulation/faults/moves.ts'
import { type Context, ids } from '../context.ts'
import { healed, type Scenarios, served, write } from '../scenarios/scenario.ts'
import { replaceTopic } from '../topics.ts'
import { Subscriber } from './subscriber.ts'

const needs = { mayLose: false, minimum: 2, keepEventsMs: Infinity } as const
const dayMs = 86_400_000

async function catchUp({ run, clients }: Context, subscriber: Subscriber): Promise<void> {
  subscriber.start()
  await run.until('a subscriber stays behind', () => subscriber.hasRead(0, clients.historyOf(0).seen))
}

/** A subscriber that has every event of shard 0, and still runs. */
async function subscribed(context: Context, machines: readonly number[] = ids): Promise<Subscriber> {
  const subscriber = new Subscriber(context, machines)
  await catchUp(context, subscriber)
  return subscriber
}

/** The events of decision 108. The subscribers and the disks check them. */
export const eventScenarios: Scenarios = {
  /** The leader stores an event that reaches no follower, and its successor gives that place to another. */
  undoneEvent: {
    needs,
    async run(context, leader, followers) {
      const { run, system, machines, clients } = context
      const waiting = await subscribed(context)
      system.wires.intercept = (from) =>
        from === leader
          ? sleep(system.cluster.clock, 500).then(() => Promise.reject(new Error('lost')))
          : undefined
      const caller = new AbortController()
      void clients.write(0, clients.writer, caller.signal)
      await run.pass(30)
      caller.abort()
      const joining = new Subscriber(context, ids)
      joining.start()
      await run.pass(700)
      await machines.stop(leader, false)
      await served(context, () => clients.write(0, clients.connect(followers)))
      await healed(context)
      for (const subscriber of [waiting, joining]) {
        await catchUp(context, subscriber)
        subscriber.stop()
      }
    },
  },
  /** A subscriber has events of the new leader, and then asks the old one, which has not heard of it. */
  cursorAtDeposedLeader: {
    needs,
    async run(context, leader, followers) {
      const { run, system, clients } = context
      const stale = clients.connectTyped([leader])
      await run.settle(stale.cursors())
      system.cluster.cutOff(leader)
      await run.settle(system.move(0, [...followers]))
      await run.pass(50)
      const mark = await served(context, () => clients.write(0, clients.connect(followers)))
      const cursorAfterMark = async (): Promise<string | undefined> => {
        for await (const { data, cursor } of clients.connectTyped(followers).subscribe({ shard: 0 }))
          if (data[1] === mark) return cursor
        return undefined
      }
      const cursor = await served(context, cursorAfterMark)
      const events = stale.subscribe({ after: [cursor], shard: 0 })
      void run.watch(events.next())
      await run.pass(1_000)
      await events.return!()
      system.cluster.network.heal()
      await healed(context)
    },
  },
  /** A backup is restored, and grows past the subscriber's cursor. */
  restoredAndGrown: {
    needs: { ...needs, replicas: 3 },
    async run(context) {
      const { run, clients } = context
      const backup = await served(context, () => clients.export(0))
      await write(context, 2)
      const late = await subscribed(context)
      late.stop()
      await replaceTopic(context)
      await served(context, () => clients.import(0, backup))
      await write(context, 4)
      const { errors } = late
      late.start()
      await run.until('a subscriber continues in another history', () => errors.length > 0)
      late.stop()
      assert.deepEqual(errors, ['SHARD_HISTORY_LOST'])
    },
  },
  /** One machine's clock jumps both ways, and a leader that has just started is followed by one that has run for long. */
  wrongClocks: {
    needs: { ...needs, keepEventsMs: 3_000 },
    async run(context, leader, [next]) {
      const { run, system, machines } = context
      for (const errorMs of [-dayMs, 40 * dayMs, 0]) {
        for (const end of [leader, 'client-0']) system.clocks.set(end, errorMs)
        await write(context, 2)
      }
      await run.pass(5_000)
      await machines.stop(next, true)
      await healed(context)
      for (const id of [next, leader]) {
        elect(context, 0, id)
        await run.within(2_000, () => system.partitions[0]!.leader === id)
        await write(context, 2)
      }
      await run.pass(3_500)
      await write(context, 1)
      await run.pass(100)
      assert(context.counts['deleted events']! > 0, 'no event expires')
    },
  },
}
