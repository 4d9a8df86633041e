import { errorCode } from '@quorate/base'
import type { Process } from '@quorate/testkit'
import type { Operations } from './node.ts'
import type { NodeTask, Reply, Request } from './protocol.ts'

/** A node of the store as a process, which can be started again after it ended. */
export type NodeProcess = Process<Operations, NodeTask>

/** @returns undefined if the process ended before it replied */
export async function callNode(
  node: NodeProcess,
  command: Request['command'],
  input: Request['input'] = {},
): Promise<Reply | undefined> {
  try {
    return await node.call('answer', { command, input })
  } catch (error) {
    if (errorCode(error) === 'PROCESS_ENDED') return undefined
    throw error
  }
}
