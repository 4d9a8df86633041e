// Runs a definition on real processes: `faults`, `disks` (which mounts small file systems, and so needs root), `size`, `level`, `heap`,
// `events`, `retention`, or `upgrade PATH`, `upgradeEvents PATH` and `crashes PATH` with an installed checkout of the last release.
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '@quorate/testkit'
import { connectDefinition } from '../../../src/index.ts'
import { deploy, ids } from './deployment.ts'
import { dayMs, withEvents } from './events/definition.ts'
import { keepReadModel } from './events/read-model.ts'
import { heavyCalls } from './heavy-calls.ts'

const megabyte = 1_000_000
await using stack = new AsyncDisposableStack()
const root = stack.adopt(mkdtempSync(`${tmpdir()}/shards-`), (path) => rmSync(path, { recursive: true }))
const usedMegabytes = () =>
  ids.map((id) => parseInt(spawnSync('du', ['-sm', `${root}/disk-${id}`]).stdout.toString()))

/** Calls `step` from several callers until it returns false. @returns the number of calls */
async function repeat(callers: number, step: (index: number) => Promise<unknown> | false) {
  let count = 0
  const caller = async () => {
    for (let call; (call = step(count++)) !== false;) await call
  }
  await Promise.all(Array.from({ length: callers }, caller))
  return count - callers
}

const campaigns: Record<string, () => Promise<void>> = {
  async faults() {
    const { underWrites, disturb, client, servers } = await deploy(root, stack)
    const seen = await underWrites(() => disturb(100, 10))
    console.log('100 elections, a rolling restart and 10 killed leaders:', seen)
    assert.deepEqual(seen.errors, {})
    let crashes = 0
    const isDone = { value: false }
    const supervised = Array.from(servers.values(), async (server) => {
      for (; !isDone.value; await sleep(200))
        if (!server.isOpen) await server.start().then(() => (crashes += 1))
    })
    const code = await client.execute.crash('key').catch((error) => error.code)
    isDone.value = true
    await Promise.all(supervised)
    console.log('a command that ends its process:', { code, crashes })
  },

  async upgrade() {
    const release = resolve(process.argv[3]!, 'packages/shards')
    const folder = `${release}/test/built-in/processes`
    const { underWrites, elect, replace, client, servers } = await deploy(root, stack, { folder })
    const [earlier, { service }] = await Promise.all([
      import(`${release}/src/index.ts`),
      import(`${folder}/definition.ts`),
    ])
    const old = stack.use(
      earlier.connectDefinition(service, { servers: ids.map((id) => servers.get(id)!.task!.listen) }),
    )
    const steps = [
      ...ids.map((id) => [`upgrade ${id}`, () => replace(id, 'SIGTERM')] as const),
      ['roll 11 back', () => replace(11, 'SIGKILL', folder)] as const,
      ['upgrade 11 again', () => replace(11, 'SIGKILL')] as const,
    ]
    for (const [name, step] of steps) {
      const work = async () => {
        await sleep(1_000).then(step)
        for (let count = 0; count < 9; count++) await elect(count % 3).then(() => sleep(200))
      }
      const seen = await underWrites(work, 0, [old, client])
      const startMs = performance.now()
      const byNumber = await Promise.all(
        [0, 1, 2].map((shard) =>
          client.execute.drop({ shard }, { rows: 0 }).then(
            () => 'ok',
            ({ code }) => code,
          ),
        ),
      )
      console.log(`${name}:`, seen, byNumber, `in ${Math.round(performance.now() - startMs)} ms`)
      assert.deepEqual(seen.errors, {})
    }
  },

  async events() {
    const deployment = await deploy(root, stack, { keepEventsMs: dayMs })
    const seen = await keepReadModel(root, deployment, {
      kills: 20,
      pauseMs: 0,
      work: () => deployment.disturb(50, 5),
    })
    console.log('20 killed subscribers, 50 elections, a rolling restart and 5 killed leaders:', seen)
  },

  /** A server of the last release replicates and copies events, and refuses subscribers. */
  async upgradeEvents() {
    const folder = resolve(process.argv[3]!, 'packages/shards/test/built-in/processes')
    const { underWrites, replace, elect, servers, partitions } = await deploy(root, stack, { folder })
    const addresses = ids.map((id) => servers.get(id)!.task!.listen)
    const client = stack.use(connectDefinition(withEvents(), { servers: addresses }))
    await assert.rejects(client.subscribe().next(), {
      code: 'SHARD_INPUT_INVALID',
      message: /upgrade the servers/,
    })
    const seen = await underWrites(async () => {
      for (const id of [11, 12]) await replace(id, 'SIGTERM', undefined, { keepEventsMs: dayMs })
    }, 5)
    for (const shard of [0, 1, 2]) while (partitions()[shard]!.leader === 13) await elect(shard)
    const after = await client.cursors()
    const counts = await Array.fromAsync({ length: 100 }, () => client.execute.add('later'))
    // The server of the last release is the only one that has the events, until the others have copied them.
    for (const id of [11, 12]) await servers.get(id)!.kill('SIGTERM')
    for (const id of [11, 12]) rmSync(`${root}/disk-${id}`, { recursive: true })
    await Promise.all([11, 12].map((id) => servers.get(id)!.start()))
    await eventually('the copies have ended', () => client.read.count('later'), { timeoutMs: 60_000 })
    await replace(13, 'SIGTERM', undefined, { keepEventsMs: dayMs })
    const received: unknown[] = []
    for await (const { data } of client.subscribe({ after })) if (received.push(data) === counts.length) break
    assert.deepEqual([received, seen.errors], [counts, {}])
    console.log('the events have passed through the last release:', seen)
  },

  async retention() {
    const { servers } = await deploy(root, stack, { keepEventsMs: 60_000 })
    const addresses = ids.map((id) => servers.get(id)!.task!.listen)
    const client = stack.use(connectDefinition(withEvents(60_000), { servers: addresses }))
    for (let minute = 1; minute <= 10; minute++) {
      const endMs = performance.now() + 60_000
      const emit = (index: number) =>
        Promise.all([client.execute.emit(`${index}`, { bytes: 1_000 }), sleep(40)])
      const count = await repeat(32, (index) => performance.now() < endMs && emit(index))
      console.log(`minute ${minute}: ${count} events of 1,000 bytes, megabytes`, usedMegabytes())
    }
  },

  async crashes() {
    const folder = resolve(process.argv[3]!, 'packages/shards/test/built-in/processes')
    const { underWrites, replace, healed, servers, voter } = await deploy(root, stack, { folder })
    const disks = () => ids.map((id) => voter.image.brokers.get(id)!.logDirs)
    const before = disks()
    const restarts = await underWrites(async () => {
      for (let round = 0; round < 10; round++) for (const id of ids) await replace(id, 'SIGTERM')
    }, 5)
    console.log('ten rolling restarts, of which the first upgrades:', restarts)
    const crashes = await underWrites(async () => {
      for (let round = 0; round < 50; round++) {
        // The first stamp of a change comes a session timeout after it.
        await sleep(round % 2 === 0 ? randomInt(2_000) : randomInt(8_500, 9_500))
        await Promise.all(Array.from(servers.values(), (server) => server.kill('SIGKILL')))
        await Promise.all(Array.from(servers.values(), (server) => server.start()))
        await healed()
      }
    }, 5)
    console.log('50 crashes of all servers:', crashes)
    assert.deepEqual(disks(), before, 'a disk that counts as an older copy gets a new id')
  },

  async heap() {
    const { client, servers } = await deploy(root, stack, { execArgv: ['--max-old-space-size=500'] })
    // On a busy machine, this one can outlast a session, so no test has it.
    const numbers = [
      'a query for 1,500 rows of a million numbers',
      '',
      () => client.read.series('s', { times: 1_500 }),
    ] as const
    for (const [name, , call] of [...heavyCalls(client), numbers]) {
      const outcome = await call().then(
        () => 'ok',
        ({ code }) => code,
      )
      // The histogram records a pause at its next tick.
      await sleep(300)
      const peaks = await Promise.all(Array.from(servers.values(), (server) => server.call('peaks')))
      console.log(`${name}: ${outcome}, longest pause ${Math.max(...peaks.map(({ pauseMs }) => pauseMs))} ms`)
    }
  },

  async disks() {
    for (const id of ids) {
      const path = `${root}/disk-${id}`
      mkdirSync(path)
      execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=400m', 'tmpfs', path])
      stack.defer(() => void execFileSync('umount', [path]))
    }
    const { underWrites, client, servers, partitions, healed } = await deploy(root, stack, {
      minFreeBytes: 128 * megabyte,
    })
    const leave = (id: number, freeBytes: number) => {
      const { bavail, bsize } = statfsSync(`${root}/disk-${id}`)
      spawnSync('fallocate', ['-l', `${bavail * bsize - freeBytes}`, `${root}/disk-${id}/other`])
    }
    const free = () => ids.forEach((id) => rmSync(`${root}/disk-${id}/other`, { force: true }))
    const isrs = () => partitions().map(({ isr }) => isr.join())

    const one = await underWrites(() =>
      sleep(2_000)
        .then(() => leave(11, 100 * megabyte))
        .then(() => sleep(8_000)),
    )
    console.log('one disk is low:', one, isrs())
    free()
    await healed()

    const rows = 50
    let filled = 0
    // A compaction frees some space after the first refusals.
    for (let refusals = 0; refusals < 10;) {
      const error = await client.execute.fill(`${filled}`, { rows, bytes: 10_000 }).catch((thrown) => thrown)
      assert.equal(error?.code ?? 'SHARD_DISK_FULL', 'SHARD_DISK_FULL')
      if (error === undefined) [filled, refusals] = [filled + 1, 0]
      else refusals += await sleep(500, 1)
    }
    console.log('all disks are low:', await underWrites(() => sleep(3_000), 20), isrs(), usedMegabytes())
    await repeat(8, (index) => index < filled && client.execute.drop(`${index}`, { rows }))
    const startMs = performance.now()
    await eventually('a write succeeds', () => client.execute.add('other'), { timeoutMs: 60_000 })
    console.log(`writes resume ${Math.round(performance.now() - startMs)} ms after the deletions`)
    console.log('after them:', await underWrites(() => sleep(10_000)), isrs(), usedMegabytes())

    await Promise.all(ids.map((id) => servers.get(id)!.restart({ minFreeBytes: 0 })))
    await healed()
    const full = await underWrites(async () => {
      await sleep(2_000)
      for (const id of ids) leave(id, 0)
      await sleep(10_000)
      free()
      await sleep(2_000)
      await Promise.all(ids.map((id) => servers.get(id)!.restart()))
      await healed()
      await sleep(2_000)
    })
    console.log('all disks are really full for 10 s:', full)
  },

  async size() {
    const { client, servers, partitions } = await deploy(root, stack)
    const [keys, rows] = [Number(process.argv[3] ?? 5) * 1_000, 250]
    const peaks = () => Promise.all(Array.from(servers.values(), (server) => server.call('peaks')))
    await repeat(3, (index) => index < keys && client.execute.fill(`${index}`, { rows, bytes: 4_000 }))
    console.log('filled:', usedMegabytes(), await peaks())
    // It empties the page cache of these files.
    spawnSync('sh', [
      '-c',
      `find '${root}' -name '*.ldb' -exec dd if={} iflag=nocache count=0 status=none ';'`,
    ])
    const endMs = performance.now() + 120_000
    const count = await repeat(
      64,
      () =>
        performance.now() < endMs && client.execute.rewrite(`${randomInt(keys)}`, { row: randomInt(rows) }),
    )
    console.log(`${count} random commands in 2 minutes:`, await peaks())
    console.log(
      'partition epochs:',
      partitions().map(({ partitionEpoch }) => partitionEpoch),
    )
    await servers.get(11)!.kill('SIGTERM')
    const startMs = performance.now()
    await servers.get(11)!.start()
    console.log(`a start takes ${Math.round(performance.now() - startMs)} ms`)
  },

  async level() {
    const { client } = await deploy(root, stack)
    for (let minute = 1; minute <= 10; minute++) {
      const endMs = performance.now() + 60_000
      const count = await repeat(
        64,
        (index) =>
          performance.now() < endMs && client.execute.fill(`${index % 10_000}`, { rows: 1, bytes: 256 }),
      )
      console.log(`minute ${minute}: ${count} commands, megabytes`, usedMegabytes())
    }
  },
}

const campaign = campaigns[process.argv[2] ?? '']
if (campaign === undefined) throw new Error(`name one of: ${Object.keys(campaigns).join(', ')}`)
await campaign()
