// Measures how long a node takes to respond again after SIGKILL, with --writes writes to --keys keys in its log. Linux only.
import { mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { openLog, openSnapshots } from '@quorate/log'
import { openRaft } from '@quorate/raft'
import { KeyValueClient } from './client.ts'
import { makeNodes } from './cluster.ts'
import { KeyValueMap } from './src/key-value-map.ts'

const { values } = parseArgs({
  options: { writes: { type: 'string', default: '1000000' }, keys: { type: 'string', default: '100000' } },
})
const [writes, keys] = [Number(values.writes), Number(values.keys)]
const rounds = 5
const writesAtOnce = 500

using directory = mkdtempDisposableSync(join(tmpdir(), 'raft-kv-'))
const nodes = await makeNodes(1, directory.path)
await using node = nodes[0]!
await node.start()
await node.kill('SIGTERM')
await fill(join(directory.path, 'node-1'))

const [timesMs, processorMs]: [number[], number[]] = [[], []]
for (let round = 0; round < rounds; round += 1) {
  const startedMs = performance.now()
  await node.start()
  await readLast(node.http)
  timesMs.push(performance.now() - startedMs)
  processorMs.push(node.processorMs)
  await node.kill('SIGKILL')
}
const took = `${median(timesMs)} ms (${median(processorMs)} ms of CPU time)`
console.log(`${writes} writes, ${keys} keys: it responds after ${took}; medians of ${rounds}`)

function median(values: readonly number[]): string {
  return values.toSorted((a, b) => a - b)[Math.floor(rounds / 2)]!.toFixed(0)
}

/** Writes directly to the stopped node's disk, because a million HTTP calls would take minutes. */
async function fill(path: string): Promise<void> {
  await using log = await openLog({ path: join(path, 'log') })
  await using snapshots = await openSnapshots({ directory: join(path, 'log-snapshots') })
  await using raft = openRaft({
    id: 1,
    directoryId: readFileSync(join(path, 'directory-id'), 'utf8'),
    clusterId: 'raft-kv',
    voters: [1],
    log,
    snapshots,
    snapshotIntervalBytes: 4_194_304,
    transport: { request: () => new Promise(() => undefined), serve: () => () => undefined },
    stateMachine: new KeyValueMap(),
  })
  for await (const { role } of raft.roles()) if (role === 'leader') break
  for (let from = 0; from < writes; from += writesAtOnce) {
    const commands = Array.from({ length: writesAtOnce }, (_, index) => ({
      key: `key-${(from + index) % keys}`,
      value: `value ${from + index}`,
    }))
    await Promise.all(commands.map((command) => raft.submit(Buffer.from(JSON.stringify(command)))))
  }
}

async function readLast(address: string): Promise<void> {
  const client = new KeyValueClient({ addresses: [address], callTimeoutMs: 60_000 })
  const outcome = await client.get(`key-${(writes - 1) % keys}`)
  client.close()
  if (outcome.is !== 'done' || outcome.value !== `value ${writes - 1}`)
    throw new Error('the last write is missing')
}
