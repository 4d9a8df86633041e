import { silentLogger as logger } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { freeAddress } from '@quorate/base/testing'
import { openBroker } from '@quorate/broker'
import { controller } from '@quorate/controller'
import { openMonitor } from '@quorate/monitor'
import { openStore, table } from '@quorate/store'
import { eventually } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { run } from './quorate.ts'

t.test("the commands and the monitor serve an application's controller", async (t) => {
  const opened = closers()
  t.teardown(() => opened.closeAll())
  const partitions = [{ topic: 'of-2', partition: 0, replicas: [11, 12] }]
  const root = t.testdir({ 'moves.json': JSON.stringify({ version: 1, partitions }) })
  const [address, listen, own] = [await freeAddress(), await freeAddress(), await freeAddress()]
  const monitor = opened.add(
    await openMonitor({ host: listen.split(':')[0]!, port: Number(listen.split(':')[1]) }),
  )
  const definition = { ...controller, indexes: table(200, { name: z.string() }, { key: 'name' }) }
  const store = opened.add(
    await openStore(definition, { id: 1, path: `${root}/1`, peers: { 1: address }, monitor, logger }),
  )
  await store.execute.beginCluster({ clusterId: 'shop' })
  const endPoints = [{ name: 'HTTP', host: own.split(':')[0]!, port: Number(own.split(':')[1]) }]
  const open = async (id: number) =>
    opened.add(await openBroker({ store, id, endPoints, logDirs: [`${id}`], isCaughtUp: () => true }))
  const brokers = [await open(11), await open(12)]
  for (const broker of brokers) await broker.ready()
  const quorate = (...args: string[]) => run([...args, '--bootstrap', address])

  const described = await quorate('describe')
  t.equal(described.code, 0)
  t.notMatch(described.stdout, 'storage not reported')
  await quorate('backup', `${root}/backup`)
  t.match((await run(['backup', `${root}/backup`, '--verify'])).stderr, 'run quorate store verify')
  t.equal((await run(['store', 'verify', `${root}/backup`])).code, 0)

  const configs = [{ name: 'min.insync.replicas', value: '2' }]
  const topics = [1, 2].map((replicationFactor) => ({
    name: `of-${replicationFactor}`,
    numPartitions: 2,
    replicationFactor,
    configs,
  }))
  await store.execute.createTopics({ topics })
  const move = (...flags: string[]) => quorate('reassign', 'start', `${root}/moves.json`, ...flags)
  t.has(await move(), { code: 0, stderr: '' })
  t.match(await move('--throttle', '1'), { code: 0, stderr: /--throttle limits nothing .* \(11, 12\)/ })
  await brokers[1]!.close()
  const gauges = /controller_offline_partitions 1\n[^]*controller_under_min_isr_partitions 2\n/
  await t.resolves(
    eventually('the gauges', async () => gauges.test(await (await fetch(`http://${listen}/metrics`)).text())),
  )
})
