import { readFileSync } from 'node:fs'
import { errorCode } from '@quorate/base'
import { rpcTransport } from '@quorate/raft-rpc'
import type { RpcClient } from '@quorate/transport'
import { views } from '../../packages/monitor/src/store/views.ts'
import { quorumRequests } from '../../packages/server/test/access/samples.ts'
import { executeApi } from '../../packages/store/src/protocol/command-api.ts'
import {
  decodeSessionResponse,
  encodeSessionRequest,
} from '../../packages/store/src/protocol/history/subscription-messages.ts'
import {
  decodeReplies,
  encodeRequests,
  handedOn,
} from '../../packages/store/src/protocol/messages/command-messages.ts'
import { encodeLeaderQuestion } from '../../packages/store/src/protocol/messages/leader-message.ts'
import { encodeMembersRequest } from '../../packages/store/src/protocol/messages/members-message.ts'
import { messageType } from '../../packages/store/src/protocol/messages/message-type.ts'
import { decodeRead, encodeRead } from '../../packages/store/src/protocol/messages/read-message.ts'
import { engineOf } from '../../packages/store/src/state-machine/engine.ts'
import { builtInNames, builtInSamples } from '../../packages/store/test/support/built-in-samples.ts'
import type { Any } from '../../packages/store/src/schema/definition/any.ts'

const inSource = (file: string, pattern: RegExp): string[] =>
  Array.from(
    readFileSync(new URL(`../../packages/${file}`, import.meta.url), 'utf8').matchAll(pattern),
    (match) => match[1]!,
  )

/** Every path of a store's monitor. */
export const routes = [
  ...inSource('monitor/src/http/routes.ts', /'(\/[\w/.-]*)'/g).filter((path) => path !== '/api/'),
  ...Object.keys(views).map((name) => `/api/${name}?table=notes`),
]

/**
 * Sends every request that the sources define. One without a sample throws, or gets another outcome than a refusal.
 *
 * @param node - a principal with every right, for which the client claims to speak
 * @returns the names of the requests by their outcome: the code of the refusal, or `served`
 */
export async function sendEveryRequest(
  client: RpcClient,
  definition: Any,
  note: object,
  node: string,
): Promise<Record<string, string[]>> {
  const outcomes: Record<string, string[]> = {}
  const attempt = async (name: string, request: Promise<Any>): Promise<void> => {
    const outcome = await request.then(
      (reply) => (reply?.kind === 'failed' ? reply.code : 'served'),
      (error: unknown) => errorCode(error) ?? String(error),
    )
    ;(outcomes[outcome] ??= []).push(name)
  }
  const send = async (message: Uint8Array) =>
    (await client.request(executeApi, { clusterId: Buffer.from('store'), message })).message
  const call = async (message: Uint8Array) => decodeReplies(await send(message))[0]
  const read = async (command: string, input: Uint8Array): Promise<Any> =>
    decodeRead(await send(encodeRead({ command, input })))

  for (const { api } of rpcTransport({ peers: new Map(), connect: () => client }).handlers)
    await attempt('Raft', client.request(api, quorumRequests[api.name]!({ clusterId: 'store', epoch: 0 })))

  const { leader: _leader, members: _members, read: _read, onBehalf: _onBehalf, ...others } = messageType
  await attempt('leader', send(encodeLeaderQuestion()))
  for (const [name, type] of Object.entries(others)) await attempt(name, send(Uint8Array.of(type)))
  const place = { id: 9, address: 'nowhere' }
  const members: Any = { join: { ...place, directoryId: 'disk' }, add: place, remove: { id: 9 } }
  for (const name of inSource('store/src/protocol/messages/members-message.ts', /do: z.literal\('(\w+)'/g))
    await attempt(name, send(encodeMembersRequest({ do: name, ...members[name] })))

  const engine = engineOf<Any>(definition)
  const { pages, reads, commands } = builtInSamples(engine, 1, '1')
  const inputs: Record<string, Uint8Array[]> = {
    ...reads,
    ...commands,
    write: [engine.encodeInput('write', note)],
  }
  for (const command of [...builtInNames(), 'write']) {
    for (const input of inputs[command]!) {
      await attempt(`read ${command}`, read(command, input))
      if (command in reads) continue
      const bundle = encodeRequests([
        { term: 1, session: { id: 7, bornAt: 0 }, sequence: 0, acknowledged: 0, command, input },
      ])
      await attempt(command, call(bundle))
      await attempt('on behalf', call(handedOn(bundle, { principal: node, remoteAddress: '' })))
    }
  }
  const session: Any = { session: 0, poll: 1, waitMs: 10_000, cancelled: [], added: [[1, pages[0]]] }
  const page = read('.subscriptions', encodeSessionRequest(session))
  await attempt(
    '.subscriptions',
    page.then(({ answer }) => decodeReplies(decodeSessionResponse(answer).responses[0]![1])[0]),
  )
  return outcomes
}
