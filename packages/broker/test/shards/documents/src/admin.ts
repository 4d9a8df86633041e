import { connectStore } from '@quorate/store'
import { metadata, peers } from './metadata.ts'

const [verb = '', name = '', ...numbers] = process.argv.slice(2)
const [first = NaN, ...rest] = numbers.map(Number)

await using client = connectStore(metadata, { peers })
const { execute } = client
const reassign = (replicas: number[] | null): Promise<unknown> =>
  execute.alterPartitionReassignments({
    topics: [{ name, partitions: [{ partitionIndex: first, replicas }] }],
  })
const run = new Map<string, () => Promise<unknown>>([
  ['create', () => execute.createIndex({ name, shards: first, replicas: rest[0] ?? NaN })],
  ['show', () => execute.describePartitions({ topics: [name] })],
  ['move', () => reassign(rest)],
  ['cancel', () => reassign(null)],
  ['exempt', () => execute.alterBalancer({ topics: [{ name, exempt: true }] })],
  ['drain', () => execute.alterBrokerDrain({ brokerId: Number(name), drained: true })],
  ['unregister', () => execute.unregisterBroker({ brokerId: Number(name) })],
]).get(verb)
if (run === undefined) throw new Error('expected create, show, move, cancel, exempt, drain or unregister')
console.dir((await run()) ?? 'done', { depth: null })
