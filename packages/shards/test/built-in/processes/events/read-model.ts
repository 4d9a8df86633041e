import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, Process } from '@quorate/testkit'
import { connectDefinition } from '../../../../src/index.ts'
import type { deploy } from '../deployment.ts'
import { withEvents } from './definition.ts'
import type { operations, Task } from './subscriber.ts'

/** Kills a subscriber's process `kills` times beside writes and `work`, and then compares its read model with the tables. */
export async function keepReadModel(
  root: string,
  deployment: Awaited<ReturnType<typeof deploy>>,
  { kills, pauseMs, work }: { kills: number; pauseMs: number; work: () => Promise<unknown> },
) {
  const servers = Array.from(deployment.servers.values(), ({ task }) => task!.listen)
  const task = { servers, path: `${root}/model.db` }
  await using subscriber = new Process<typeof operations, Task>(
    `${import.meta.dirname}/subscriber.ts`,
    `${root}/subscriber`,
    { task },
  )
  await using client = connectDefinition(withEvents(), { servers })
  await subscriber.start()
  const killAll = async () => {
    for (let count = 0; count < kills; count++) {
      await sleep(randomInt(200, 1_500))
      assert(subscriber.isOpen, 'the subscriber has failed')
      await subscriber.kill('SIGKILL')
      await subscriber.start()
    }
  }
  const seen = await deployment.underWrites(() => Promise.all([work(), killAll()]), pauseMs)
  const pages = await Promise.all([0, 1, 2].map((shard) => client.read.all({ shard })))
  const tables = pages.flat().toSorted(([a], [b]) => (a < b ? -1 : 1))
  const isEqual = async () => {
    assert.deepEqual(await subscriber.call('counts'), tables)
    return true
  }
  await eventually('the read model equals the tables', isEqual, { timeoutMs: 60_000 })
  return { ...seen, events: tables.reduce((sum, [, count]) => sum + count, 0) }
}
