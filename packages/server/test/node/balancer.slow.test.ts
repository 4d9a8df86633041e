// Virtual time.
import { setTimeout as delay } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import { defineController, deltaBetween, emptyImage } from '@quorate/controller'
import { command, openStore, table } from '@quorate/store'
import t from 'tap'
import { z } from 'zod'
import { openNode } from '../../src/node/open-node.ts'

t.test('a voter reports a stalled balancer, and an active controller without one', async (t) => {
  const path = t.testdir()
  const controllers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const open = (id: number) =>
    openNode({
      path: `${path}/${id}`,
      id,
      clusterId: 'shop',
      roles: ['controller', 'broker'],
      controllers,
      balancer: id < 3,
    })
  const nodes = await Promise.all([open(1), open(2), open(3)])
  await using _ = {
    [Symbol.asyncDispose]: async () => void (await Promise.all(nodes.map((node) => node.close()))),
  }
  await Promise.all(nodes.map((node) => node.ready()))
  const [{ store }] = nodes
  const problemsAfter = async (ms: number): Promise<string[]> => {
    await delay(ms)
    return (await store.status()).problems.map(({ code }) => code).filter((code) => code.includes('BALANCER'))
  }

  await store.members.transferLeadership(2)
  await store.execute.createTopics({ topics: [{ name: 'orders', numPartitions: 3, replicationFactor: 3 }] })
  await store.execute.alterBrokerDrain({ brokerId: 3, drained: true })
  t.strictSame(await problemsAfter(30_000), ['STORE_BALANCER_STALLED'])

  await store.members.transferLeadership(3)
  t.strictSame(await problemsAfter(130_000), ['STORE_BALANCER_INACTIVE'])
  t.match(await store.execute.describeBalancer(), { state: 'off' })

  await store.execute.alterBrokerDrain({ brokerId: 3, drained: false })
  await store.members.transferLeadership(2)
  t.strictSame(await problemsAfter(10_000), [])
})

t.test("an application's parts may have the names and ids that the balancer suggests", async (t) => {
  const drains = table(110, { name: z.string() }, { key: 'name' })
  const balancer = command({ drains }, drains.fields, (tx, row) => tx.drains.set(row))
  const own = { drains, balancer, runBalancer: balancer, planReassignments: balancer }
  await using store = await openStore({ ...defineController(), ...own }, { path: t.testdir() })
  await store.execute.runBalancer({ name: 'kitchen' })
  t.same([...store.image.drains], [{ name: 'kitchen' }])
  t.equal(deltaBetween(emptyImage(), store.image).offset, store.offset)
})
