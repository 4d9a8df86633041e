import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { createDeltaApplier, type LocalChanges } from '@quorate/broker/delta-applier'
import { type ControllerRecord, emptyImage, foldRecords } from '@quorate/controller/fold'
import { createLog, openLog } from '@quorate/log'
import { isControlBatch, openRaft } from '@quorate/raft'
import { rpcTransport } from '@quorate/raft-rpc'
import { rpcClient, serveRpc, systemClock as clock, systemRandom as random } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import { tcp } from '@quorate/transport-tcp'
import { pack, unpack } from 'msgpackr'

const transports = { memory: () => memoryNetwork().transport(), tcp }
const transport = transports.memory() // or transports.tcp()

const directory = await mkdtemp(join(tmpdir(), 'metadata-pipeline-'))
const ids = [1, 2, 3]
const peers = new Map<number, string>()
const elected = Promise.withResolvers<number>()

/** Each node is a voter and a broker: log -> Raft -> fold -> delta applier -> publisher. */
async function openNode(id: number) {
  const publish = (changes: LocalChanges): void => {
    for (const kind of ['deletes', 'leaders', 'followers', 'isrChanges'] as const)
      for (const { topicName, partitionId, isr } of changes[kind])
        console.log(`broker ${id} ${kind}: ${topicName}-${partitionId}, ISR ${isr.join()}`)
  }
  const applier = createDeltaApplier({ brokerId: id, publishers: [{ name: 'console', publish }] })
  let image = emptyImage()
  const fold = (payload: Uint8Array): void => {
    const result = foldRecords(image, unpack(payload) as ControllerRecord[])
    image = result.image
    // A failed publisher is an unhandled rejection here, which ends the process.
    void applier.applyDelta(result.delta)
  }

  const path = join(directory, `node-${id}`)
  await createLog({ path })
  const log = await openLog({ path })
  const connect = (address: string) => rpcClient({ transport, address, clock, random })
  const quorum = rpcTransport({ peers, connect })
  const server = await serveRpc({ transport, address: '127.0.0.1:0', handlers: quorum.handlers })
  peers.set(id, server.address)
  const raft = openRaft({
    id,
    directoryId: `disk-${id}`,
    clusterId: 'example',
    voters: ids,
    log,
    transport: quorum,
    stateMachine: {
      apply: (batches) => batches.filter((one) => !isControlBatch(one)).forEach((one) => fold(one.payload)),
      leadership: ({ leaderId }) => leaderId === id && elected.resolve(id),
    },
  })
  const commit = async (...records: ControllerRecord[]): Promise<number> => {
    // Validate first: a committed record that cannot be folded would stop every node.
    const { offset } = foldRecords(image, records).delta
    const { status } = await raft.submit(pack(records))
    if (status !== 'committed') throw new Error(`the write ended as ${status}`)
    return offset
  }
  return { applier, commit, resources: [raft, server, quorum, log] }
}

const nodes = await Promise.all(ids.map(openNode))
const leader = nodes[(await elected.promise) - 1]!

/** Commits records, and waits until every broker has applied them. */
async function write(...records: ControllerRecord[]): Promise<void> {
  const offset = await leader.commit(...records)
  while (nodes.some(({ applier }) => applier.offset < offset)) await setTimeout(5)
}

const partition = { topicId: 'orders-id', partitionId: 0 }
const state = { replicas: [1, 2, 3], isr: [1, 2, 3], leader: 1, leaderEpoch: 0, partitionEpoch: 0 }
await write(
  { type: 'TopicRecord', topicId: 'orders-id', name: 'orders' },
  { type: 'PartitionRecord', ...partition, ...state },
)
await write({ type: 'IsrChange', ...partition, isr: [1, 2] })
await write({ type: 'IsrChange', ...partition, isr: [2], leader: 2 })

for (const { resources } of nodes) for (const resource of resources) await resource.close()
await rm(directory, { recursive: true })
