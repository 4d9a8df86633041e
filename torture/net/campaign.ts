import { join } from 'node:path'
import { ask, nextMessage, startChild } from '@quorate/testkit'
import { type Crowd, sendCrowd, type Targets } from './crowd.ts'

/** What the server holds. */
export interface Holdings extends Targets {
  readonly usedBytes: number
  /** Open files and sockets; 0 where the system does not say. */
  readonly descriptors: number
}

/** What came of all rounds. */
export interface CrowdResult {
  readonly before: Holdings
  readonly after: Holdings
  /** Most descriptors at a time. */
  readonly mostDescriptors: number
  readonly requests: number
  readonly failures: number
  readonly worstP99Ms: number
  /** Peers that the server did not close when their time was over. */
  readonly left: number
}

interface Watch {
  readonly requests: number
  readonly failures: number
  readonly p99Ms: number
}

/** Sends `crowd` to a server `rounds` times, while a healthy client keeps making requests. */
export async function crowdServer(crowd: Crowd, rounds: number): Promise<CrowdResult> {
  const server = startChild(join(import.meta.dirname, 'server.ts'), [], ['--expose-gc'])
  const askServer = async (message?: 'hold' | 'release'): Promise<Holdings> =>
    (await ask(server, message)) as Holdings
  const first = (await nextMessage(server)) as Holdings
  const bystander = startChild(join(import.meta.dirname, '../frames/bystander.ts'), [first.plain])

  /** Lets time stand still for the server until all have come, so that they are there together however long that takes. */
  const runRound = async (): Promise<{ readonly descriptors: number; readonly left: number }> => {
    await askServer('hold')
    const open = await sendCrowd(crowd, first)
    const { descriptors } = await askServer()
    // It responds when all timeouts have expired.
    await askServer('release')
    // A peer that does not read does not notice that it was disconnected.
    const left = [...open].filter((socket) => !socket.isPaused()).length
    for (const socket of open) socket.destroy()
    return { descriptors, left }
  }

  try {
    // What is made once, such as compiled code, is made in a round that does not count.
    await runRound()
    const before = await askServer()
    await ask(bystander)
    let [mostDescriptors, requests, failures, worstP99Ms, left] = [0, 0, 0, 0, 0]
    for (let round = 0; round < rounds; round += 1) {
      const result = await runRound()
      mostDescriptors = Math.max(mostDescriptors, result.descriptors)
      left += result.left
      const watch = (await ask(bystander)) as Watch
      requests += watch.requests
      failures += watch.failures
      worstP99Ms = Math.max(worstP99Ms, watch.p99Ms)
    }
    return { before, after: await askServer(), mostDescriptors, requests, failures, worstP99Ms, left }
  } finally {
    for (const child of [bystander, server]) if (child.connected) child.disconnect()
  }
}
