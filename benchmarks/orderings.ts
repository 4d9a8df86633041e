/** What a store does on each of the places that can keep its log: one file, a quorum, PostgreSQL, etcd. */
import { chmod, mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { Process } from '@quorate/testkit'
import { findEtcd } from '@quorate/testkit/etcd'
import { findPostgresql } from '@quorate/testkit/postgresql'
import { type EngineAddress, openEngine, startEngine } from '../torture/store/engines.ts'
import { measureInserts } from './orderings/inserts.ts'
import { measureMoves, type Place } from './orderings/moving.ts'
import type { Operations } from './orderings/node.ts'
import { freeAddresses } from './quorum/go-peer.ts'
import type { Load } from './quorum/protocol.ts'
import type { Benchmark, Row } from './table.ts'
import { median } from './table.ts'

const unit = 'commands/s'
const callers = [1, 64] as const
/** What PostgreSQL is to reach, by callers. */
const promised = { 1: 1_400, 64: 60_000 } as const

/** Everything with fsync on; each place has the machine for itself. */
export const benchmark: Benchmark = async function* ({ runs, seconds }) {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, 'node_modules', '.orderings-'))
  // PostgreSQL does not run as root, and must come through.
  await chmod(directory, 0o755)
  const loadOf = (inFlight: number): Load => ({ inFlight, valueBytes: 100, seconds, warmUpSeconds: 2 })
  /** Commands a second of as many processes as there are places, all together. */
  const measure = async (places: readonly unknown[], inFlight: number): Promise<number> => {
    await using stack = new AsyncDisposableStack()
    const program = join(import.meta.dirname, 'orderings', 'node.ts')
    const nodes = places.map((task, index) =>
      stack.use(new Process<Operations, unknown>(program, join(directory, `process-${index}`), { task })),
    )
    await Promise.all(nodes.map((node) => node.start()))
    const each: number[] = []
    for (let run = 0; run < runs; run += 1) {
      const rates = await Promise.all(nodes.map((node) => node.call('load', loadOf(inFlight))))
      each.push(rates.reduce((sum, rate) => sum + rate, 0))
    }
    await Promise.all(nodes.map((node) => node.call('close')))
    return median(each)
  }
  const engineRows = async function* (
    kind: EngineAddress['kind'],
    file: Readonly<Record<number, number>>,
  ): AsyncGenerator<Row, void, undefined> {
    await using engine = await startEngine(kind, directory)
    const { address } = engine
    const place = { engine: address, listen: '127.0.0.1:0' }
    let alone = 0
    for (const inFlight of callers) {
      const row = `${kind}, ${inFlight} in flight`
      const value = (alone = await measure([place], inFlight))
      yield { row, value, unit, peer: 'local disk', peerValue: file[inFlight] ?? NaN }
      if (address.kind !== 'postgresql') continue
      yield { row, value, unit, peer: 'goal', peerValue: promised[inFlight], target: 1 }
      const inserts = await measureInserts(address, loadOf(inFlight))
      yield { row, value, unit, peer: 'an INSERT for each', peerValue: inserts }
      if (inFlight === 1) continue
      // What callers that wait for each other can come to if deciding costs nothing.
      const together = await measureInserts(address, { ...loadOf(1), valueBytes: inFlight * 100 })
      yield { row, value, unit, peer: 'one INSERT for all', peerValue: inFlight * together }
    }
    const value = await measure([place, place, place], 64)
    const row = `${kind}, three processes of 64`
    yield { row, value, unit, peer: 'one process', peerValue: alone, target: 1 }
    yield* movingRows(address, join(directory, `${kind}, moving`))
  }
  try {
    const file: Record<number, number> = {}
    for (const inFlight of callers)
      file[inFlight] = await measure([{ path: join(directory, `file ${inFlight}`) }], inFlight)
    const addresses = await freeAddresses(3)
    const peers = Object.fromEntries(addresses.map((address, index) => [index + 1, address]))
    const members = [1, 2, 3].map((id) => ({ path: join(directory, String(id)), id, peers }))
    const value = await measure(members, 64)
    yield {
      row: 'quorum, three processes of 64',
      value,
      unit,
      peer: 'local disk',
      peerValue: file[64] ?? NaN,
    }
    for (const [kind, program] of [
      ['postgresql', findPostgresql()],
      ['etcd', findEtcd()],
    ] as const) {
      if (program === undefined) process.stderr.write(`skipping ${kind}: its server is not installed\n`)
      else yield* engineRows(kind, file)
    }
  } finally {
    await rm(directory, { recursive: true })
  }
}

/** From one file to an engine, to a quorum of three, and the same way back. */
async function* movingRows(engine: EngineAddress, directory: string): AsyncGenerator<Row, void, undefined> {
  const file = (name: string): Place => ({ name: 'local disk', options: { path: join(directory, name) } })
  const log = (name: string): Place => ({ name: engine.kind, options: { log: openEngine(engine, {}, name) } })
  const addresses = await freeAddresses(3)
  const [first, ...joining] = addresses.map((listen, id) => {
    const start = id === 0 ? 'bootstrap' : 'join'
    return { path: join(directory, String(id)), id, listen, peers: { 0: addresses[0]! }, start } as const
  })
  const places = [
    file('from'),
    log('there'),
    { name: 'a quorum', options: first!, joining },
    log('back'),
    file('to'),
  ]
  for (const [i, value] of (await measureMoves(places)).entries()) {
    const row = `longest wait while a store moves from ${places[i]?.name} to ${places[i + 1]?.name}`
    yield { row, value, unit: 'ms', peer: 'goal', peerValue: 1_000, target: 1, promise: 'at most' }
  }
}
