import { type Clock, nextOffset, systemClock, systemRandom } from '@quorate/base'
import { openMemoryLog } from '@quorate/log/memory'
import { openRaft, type RaftNode } from '@quorate/raft'
import { rpcTransport } from '@quorate/raft-rpc'
import { rpcClient, serveRpc } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'

/** Three voters in this process. */
interface InProcess {
  readonly leader: RaftNode
  /** Called on the leader, with the offset after each commit. */
  onCommitted: (offset: number) => void
  close(): Promise<unknown>
}

/** The voters have memory logs and a memory network: no disk and no sockets, so that what is left is the cost of the code. */
export async function openInProcess(clock: Clock): Promise<InProcess> {
  const network = memoryNetwork({ clock })
  const ids = [1, 2, 3]
  const peers = new Map(ids.map((id) => [id, `node-${id}`]))
  const leading = Promise.withResolvers<RaftNode>()
  let opened: InProcess | undefined
  const closers: (() => Promise<void>)[] = []

  for (const id of ids) {
    const transport = network.transport(`node-${id}`)
    const connect = (address: string) => rpcClient({ transport, address, clock, random: systemRandom })
    const quorum = rpcTransport({ peers, connect })
    const server = await serveRpc({ transport, address: `node-${id}`, handlers: [...quorum.handlers] })
    const log = await openMemoryLog()
    let isLeader = false
    const raft = openRaft({
      id,
      directoryId: `d${id}`,
      clusterId: 'benchmark',
      voters: ids,
      log,
      transport: quorum,
      clock,
      electionTimeoutMs: 100,
      stateMachine: {
        apply(batches) {
          const last = batches.at(-1)
          if (isLeader && last !== undefined) opened?.onCommitted(nextOffset(last))
        },
        leadership({ leaderId }) {
          isLeader = leaderId === id
          if (isLeader) leading.resolve(raft)
        },
      },
    })
    closers.push(async () => {
      await raft.close()
      await server.close()
      await quorum.close()
      await log.close()
    })
  }

  const close = () => Promise.all(closers.map((each) => each()))
  return (opened = { leader: await leading.promise, onCommitted: () => undefined, close })
}

/** @returns commits a second with `inFlight` proposals in flight */
export async function measureInProcess(inFlight: number, seconds: number): Promise<number> {
  const quorum = await openInProcess(systemClock)
  const raft = quorum.leader
  const value = Buffer.alloc(256, 7)
  const startOffset = raft.nextOffset
  const startMs = performance.now()
  const done = Promise.withResolvers<number>()
  quorum.onCommitted = (committedOffset) => {
    const elapsedMs = performance.now() - startMs
    if (elapsedMs >= seconds * 1_000) {
      done.resolve(((committedOffset - startOffset) * 1_000) / elapsedMs)
      return
    }
    while (raft.nextOffset - committedOffset < inFlight) raft.propose(value)
  }
  for (let count = 0; count < inFlight; count += 1) raft.propose(value)
  const commitsPerSecond = await done.promise
  await quorum.close()
  return commitsPerSecond
}
