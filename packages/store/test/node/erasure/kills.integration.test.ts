import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { childNodeOptions } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { nodeOf } from '../../../src/api/node-of.ts'
import { backupStore, openStore } from '../../../src/index.ts'
import { range } from '../../support/ledger.ts'
import { linesOf, people } from '../../support/people.ts'
import { plantedIn } from '../../support/planted-text.ts'
import { captureWarnings } from '../../support/warnings.ts'

const steps = [
  'begun',
  'copying',
  'switched',
  'snapshots deleted',
  'log trimmed',
  'compacting',
  'compacted',
  'reporting',
  'done',
]

t.test('a purge that is killed at each step leaves the planted text in no file', async (t) => {
  const path = join(t.testdir(), 'nodes')
  const killAt = (step: string): void => {
    const program = join(import.meta.dirname, 'purging-process.ts')
    const { signal, stderr } = spawnSync(process.execPath, [program, path, step], {
      encoding: 'utf8',
      env: { ...process.env, NODE_OPTIONS: childNodeOptions },
    })
    t.equal(signal, 'SIGKILL', `${step} ${stderr}`)
  }
  killAt('erased')
  const before = plantedIn(path)
  t.same(
    new Set(Object.values(before).flat()),
    new Set(['tag', 'data', 'metadata', 'result', 'refusal', 'row']),
  )
  for (const place of [
    'log/leveldb',
    'snapshots',
    'event-index/events',
    'event-index/receipts',
    'event-index/checkpoint',
  ])
    t.ok(
      Object.keys(before).some((file) => file.startsWith(`1/${place}`)),
      `${place} had it`,
    )
  for (const step of steps) killAt(step)
  t.same(plantedIn(path), {})

  const [network, peers, warnings] = [memoryNetwork(), { 1: 'one', 2: 'two', 3: 'three' }, captureWarnings(t)]
  const open = (id: number) =>
    openStore(people, {
      id,
      peers,
      path: `${path}/${id}`,
      transport: network.transport(`node ${id}`),
      commandTimeoutMs: 30_000,
      ...(id === 4 && { start: 'join', listen: 'four' }),
    })
  const nodes = await Promise.all([1, 2, 3, 4].map(open))
  const kept = [
    ...range(1, 2_001).map((offset) => `${offset} bob before`),
    '2002 nobody 5',
    '2006 bob after',
    '2008',
  ]
  for (const node of nodes) {
    await node.barrier()
    t.equal((await linesOf(node.events())).join(), kept.join())
    t.same([...node.image.profiles], [{ user: 'bob', text: 'stays' }])
    t.equal(nodeOf(node, 'test').stateHash, nodeOf(nodes[0]!, 'test').stateHash)
  }
  await backupStore(nodes[3]!, `${path}/backup`)
  await Promise.all(nodes.map((node) => node.close()))
  t.same(plantedIn(path), {}, 'nor have a node that joins and a new backup')
  t.same(warnings, [])
})
