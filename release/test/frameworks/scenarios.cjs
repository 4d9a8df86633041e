// Tests of an application that uses Quorate. Jest and Vitest run them in a project outside the checkout.
const { mkdtempSync, readdirSync, rmSync, statSync } = require('node:fs')
const { tmpdir } = require('node:os')
const { join } = require('node:path')
const { setTimeout: realSleep } = require('node:timers/promises')

/** `timers` is `jest` or `vi`; `load` is `import` or `require`. */
module.exports = ({ test, expect, afterEach, timers, load, entryPoints }) => {
  const cleanups = []
  const closed = (resource) => (cleanups.push(() => resource.close()), resource)
  const temporary = () => {
    const path = mkdtempSync(join(tmpdir(), 'app-'))
    cleanups.push(() => rmSync(path, { recursive: true }))
    return path
  }
  afterEach(async () => {
    timers.useRealTimers()
    while (cleanups.length > 0) await cleanups.pop()()
  })

  // A kafkajs connection sets a timer every millisecond. If one stayed open, advancing the fake timers by a minute
  // would block the event loop for seconds, and the brokers would fence themselves.
  async function sendTo({ bootstrapServers: brokers }) {
    const { Kafka, logLevel } = await load('kafkajs')
    const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { retries: 20 } }).producer()
    await producer.connect()
    try {
      return (await producer.send({ topic: 'orders', messages: [{ value: 'a' }] }))[0].baseOffset
    } finally {
      await producer.disconnect()
    }
  }

  async function counters() {
    const { command, table } = await load('quorate/store')
    const { z } = await load('zod')
    const rows = table(1, { name: z.string(), at: z.date(), extra: z.unknown() }, { key: 'name' })
    return { rows, put: command({ rows }, rows.fields, (tx, row) => tx.rows.set(row)) }
  }

  test('Quorate can be loaded and started while the timers are fake', async () => {
    timers.useFakeTimers()
    const { startKafka } = await load('quorate/server/kafka')
    const kafka = closed(await startKafka({ brokers: 2, topics: ['orders'] }))
    // This would never end if the cluster's periodic timers were fake.
    timers.runAllTimers()
    await kafka.restart(1)
    expect(kafka.leaderOf('orders')).toBe(2)
  })

  test('every entry point loads', async () => {
    for (const name of entryPoints) expect(Object.keys(await load(name)).length).toBeGreaterThan(0)
  })

  test('a cluster outlives a period of fake timers, and does not see them advance', async () => {
    const { startKafka } = await load('quorate/server/kafka')
    const kafka = closed(await startKafka({ brokers: 3, topics: ['orders'] }))
    expect(await sendTo(kafka)).toBe('0')
    const { offset } = kafka.store
    timers.useFakeTimers()
    await realSleep(1_200)
    expect(timers.getTimerCount()).toBe(0)
    timers.advanceTimersByTime(60_000)
    expect(await sendTo(kafka)).toBe('1')
    expect(kafka.store.offset).toBe(offset)
    timers.useRealTimers()
    await kafka.stop(kafka.leaderOf('orders'))
    expect(await sendTo(kafka)).toBe('2')
  })

  test('a cluster reopens its directory, and a failed start leaves nothing behind', async () => {
    const { startKafka } = await load('quorate/server/kafka')
    const directory = temporary()
    await (await startKafka({ directory, topics: ['orders'] })).close()
    const kafka = closed(await startKafka({ directory }))
    expect(await sendTo(kafka)).toBe('0')
    const before = readdirSync(tmpdir())
    const port = Number(kafka.bootstrapServers[0].split(':')[1])
    await expect(startKafka({ port })).rejects.toMatchObject({ code: 'TRANSPORT_ADDRESS_IN_USE' })
    expect(readdirSync(tmpdir())).toEqual(before)
  })

  test('errors of Node.js keep their codes', async () => {
    const [{ createLog, openLog }, { verifyBackup }, { tcp }, { freeAddress }] = [
      await load('quorate/log'),
      await load('quorate/store'),
      await load('quorate/transport-tcp'),
      await load('quorate/base/testing'),
    ]
    const path = join(temporary(), 'log')
    await expect(openLog({ path })).rejects.toMatchObject({ code: 'LOG_NOT_FOUND' })
    await expect(verifyBackup(path)).rejects.toMatchObject({ code: 'STORE_BACKUP_IO' })
    await createLog({ path })
    closed(await openLog({ path }))
    await expect(openLog({ path })).rejects.toMatchObject({ code: 'LOG_LOCKED' })
    await expect(tcp().connect(await freeAddress())).rejects.toMatchObject({ code: 'TRANSPORT_REFUSED' })
  })

  test('a store keeps dates and objects that Node.js has made', async () => {
    const { openStore } = await load('quorate/store')
    const [definition, path] = [await counters(), temporary()]
    const extra = { modified: statSync(path).mtime, ...structuredClone({ tags: ['a'] }) }
    const first = await openStore(definition, { path })
    await first.execute.put({ name: 'a', at: new Date(5), extra })
    await first.close()
    const row = closed(await openStore(definition, { path })).image.rows.get('a')
    expect([+row.at, +row.extra.modified, ...row.extra.tags]).toEqual([5, +extra.modified, 'a'])
  })

  test('a quorum over TCP elects leaders under fake timers', async () => {
    const [{ openStore }, { freeAddress }] = [await load('quorate/store'), await load('quorate/base/testing')]
    const definition = await counters()
    const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
    timers.useFakeTimers()
    const open = async (id) => closed(await openStore(definition, { path: temporary(), id, peers }))
    const nodes = await Promise.all([1, 2, 3].map(open))
    await nodes[0].execute.put({ name: 'a', at: new Date(), extra: 1 })
    const [leader] = nodes.splice(nodes[0].members.view().leaderId - 1, 1)
    await leader.close()
    await nodes[0].execute.put({ name: 'b', at: new Date(), extra: 2 })
    await nodes[1].barrier()
    expect(nodes[1].image.rows.size).toBe(2)
  })

  test('locks and the memory transport and log work under fake timers', async () => {
    const [{ joinCluster }, { memoryNetwork }, { openMemoryLog }] = [
      await load('quorate/coordination'),
      await load('quorate/transport-memory'),
      await load('quorate/log/memory'),
    ]
    timers.useFakeTimers()
    const cluster = closed(await joinCluster({ path: temporary() }))
    const [first, second] = await Promise.all(
      [1, 2].map(() => cluster.lock('job', async ({ token }) => token)),
    )
    expect(second).toBeGreaterThan(first)

    const network = memoryNetwork()
    closed(await network.transport('a').listen('a:1', async (frame) => frame))
    const connection = closed(await network.transport('b').connect('a:1'))
    expect([...(await connection.request(Uint8Array.of(7)))]).toEqual([7])

    const log = closed(await openMemoryLog())
    await log.append([{ epoch: 1, count: 1, payload: Uint8Array.of(7) }])
    expect(log.endOffset).toBe(1)
  })
}
