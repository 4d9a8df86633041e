import type { Address } from '@quorate/transport'
import { type Caller, explained } from '../../client/calls/caller.ts'
import type { Ask } from '../../client/events/remote-pages.ts'
import { Transfer, type TransferOptions } from '../../client/events/transfer.ts'
import { StoreError } from '../../errors.ts'
import { remoteSurvey, type Survey } from '../../features/consumers/consumer-reads.ts'
import { decodeRead, encodeRead } from '../../protocol/messages/read-message.ts'
import { decodeStatus, encodeStatusQuestion } from '../../protocol/messages/status-message.ts'
import { decodeView, encodeViewQuestion } from '../../protocol/messages/view-message.ts'
import { errorOf } from '../../protocol/reply.ts'
import type { KnownNodes } from './known-nodes.ts'
import { SteadyNode } from './steady-node.ts'
import type { StoreClient } from './store-client.ts'

/** What a client asks of any one node, without a leader. */
export interface ClientReads extends Pick<StoreClient<any>, 'status' | 'view'> {
  /** Runs read-only commands. */
  readonly reader: Pick<Caller, 'call'>
  readonly survey: Survey
}

/** These requests stay with the same node, as far as it is one of `peers`. */
export function clientReads(
  nodes: KnownNodes,
  peers: readonly Address[],
  pacing: Omit<TransferOptions, 'ask'>,
): ClientReads {
  const steady = new SteadyNode(nodes.places, nodes.askPlace, nodes.lost.preferredTo)
  const surveys = new Transfer({ ...pacing, ask: steady.read })
  const peer = new SteadyNode(peers, nodes.ask)
  // Falling back to a learned voter would hide a dead node from a probe.
  const ofOneNode =
    <Result>(call: string, ask: (node: SteadyNode<Address>) => Promise<Result>) =>
    async (address?: Address): Promise<Result> => {
      if (address !== undefined) return ask(new SteadyNode([address], nodes.ask))
      try {
        return await ask(peer.beside(steady))
      } catch (error) {
        const voter = nodes.store.voters.find((each) => !peers.includes(each))
        const isUnreachable = error instanceof StoreError && error.code === 'STORE_UNREACHABLE'
        if (!isUnreachable || voter === undefined) throw error
        const text = `${call}() asks only \`peers\`; to ask another voter, call ${call}('${voter}')`
        throw explained(error, { text, cause: error.cause as Error | undefined })
      }
    }
  return {
    reader: readerOn((message) => nodes.reads.read(steady, message)),
    survey: remoteSurvey(readerOn(surveys.once).call),
    view: ofOneNode('view', async (node) => decodeView(await node.ask(encodeViewQuestion()))),
    status: ofOneNode('status', async (node) => decodeStatus(await node.ask(encodeStatusQuestion()))),
  }
}

function readerOn(ask: Ask): ClientReads['reader'] {
  return {
    async call(command, input, take, options) {
      if (options !== undefined)
        throw new StoreError(
          'STORE_INPUT_INVALID',
          `${command}: a read takes no options; call it with \`execute\``,
        )
      const reply = decodeRead(await ask(encodeRead({ command, input })))
      if (reply.kind === 'failed') throw errorOf(command, reply)
      return take(reply.answer)
    },
  }
}
