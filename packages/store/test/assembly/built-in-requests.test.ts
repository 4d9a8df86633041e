// Virtual time.
import { systemClock, systemRandom } from '@quorate/base'
import { rpcClient } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { NodeConnections } from '../../src/api/client/node-connections.ts'
import { command, event, openStore, table } from '../../src/index.ts'
import { everything } from '../../src/protocol/history/query.ts'
import { assertNotRejected } from '../../src/protocol/history/rejection.ts'
import {
  decodeSessionResponse,
  encodeSessionRequest,
} from '../../src/protocol/history/subscription-messages.ts'
import { encodeInspection } from '../../src/protocol/inspection.ts'
import { decodeReplies, encodeRequests } from '../../src/protocol/messages/command-messages.ts'
import { decodeRead, encodeRead } from '../../src/protocol/messages/read-message.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { builtInNames, builtInSamples } from '../support/built-in-samples.ts'

const Noted = event(1, { text: z.string() })
const notes = table(2, Noted.fields, { key: 'text' })
const definition = { Noted, notes, note: command({ Noted }, Noted.fields, (tx, input) => tx.Noted(input)) }
const engine = engineOf(definition)
const some = () => [{ operation: 'use', resourceType: 'thing', resourceName: 'any' }]
const granted = new Set()
const network = memoryNetwork()
const store = await openStore(definition, {
  id: 1,
  peers: { 1: 'one' },
  path: t.testdir(),
  history: 'permanent',
  transport: network.transport('node'),
  authorization: {
    commandNeeds: some,
    eventNeeds: some,
    rowNeeds: some,
    consumerNeeds: some,
    isAllowed: ({ operation }) => granted.has(operation),
  },
})
const connections = new NodeConnections({
  connect: (address) =>
    rpcClient({ transport: network.transport('client'), address, clock: systemClock, random: systemRandom }),
  clusterId: 'store',
  timeoutMs: 30_000,
})
t.teardown(async () => {
  await connections.close()
  await store.close()
})
await store.execute.note({ text: 'secret' })
const { offset } = store

let sequence = 0
const ask = (message: Uint8Array) => connections.ask('one', message)
const read = async (name: string, input: Uint8Array): Promise<Any> =>
  decodeRead(await ask(encodeRead({ command: name, input })))
async function call(name: string, input: Uint8Array, options?: Any): Promise<Any> {
  const { term } = store.members.view()
  const request = { term, session: { id: 7, bornAt: offset }, sequence: sequence++, acknowledged: 0 }
  return decodeReplies(await ask(encodeRequests([{ ...request, command: name, input, options }])))[0]
}

const { pages, reads, commands } = builtInSamples(engine, offset, '2')
const refused = { kind: 'failed', code: 'STORE_NOT_AUTHORIZED' }
const unknown = { kind: 'failed', code: 'STORE_UPGRADE_PENDING', message: /does not accept this call/ }

t.test('this file tries every name of a built-in request', async (t) => {
  t.same(builtInNames(), Object.keys({ ...reads, ...commands }).toSorted())
})

for (const [name, inputs] of Object.entries(reads)) {
  t.test(`a principal without rights cannot read ${name}`, async (t) => {
    for (const input of inputs) {
      t.match(await read(name, input), refused)
      t.match(await call(name, input), { kind: 'failed' }, 'nor send it to the leader')
    }
  })
}

for (const [name, inputs] of Object.entries(commands)) {
  t.test(`a principal without rights cannot call ${name}`, async (t) => {
    for (const input of inputs) {
      t.match(await call(name, input), refused)
      t.match(await read(name, input), refused, 'nor run it as a read')
    }
    t.equal(store.offset, offset)
  })
}

t.test('a principal without rights gets no page in a session of subscriptions', async (t) => {
  const request: Any = { session: 0, poll: 1, waitMs: 10_000, cancelled: [], added: [[1, pages[0]]] }
  const reply = await read('.subscriptions', encodeSessionRequest(request))
  const [, response] = decodeSessionResponse(reply.answer).responses[0]!
  t.match(decodeReplies(response), [refused])
})

t.test('the right to one read does not allow a condition that reveals events', async (t) => {
  granted.add('describe')
  t.teardown(() => granted.clear())
  const condition = { query: everything, after: 0, sampleTags: new Uint8Array([0]) }
  const options = { isFromNode: false, condition, idempotencyKey: undefined, metadata: new Uint8Array() }
  t.match(await call('.inspect', encodeInspection({ kind: 'tables' }), options), refused)
})

t.test('a malformed condition is refused, and the index stays open', async (t) => {
  granted.add('use')
  t.teardown(() => granted.clear())
  const condition = { query: everything, after: offset, sampleTags: new Uint8Array([0]) }
  const options = { isFromNode: false, condition, idempotencyKey: undefined, metadata: new Uint8Array() }
  const { answer } = await call('note', engine.encodeInput('note', { text: 'b' }), options)
  t.throws(() => assertNotRejected(answer), { code: 'STORE_INPUT_INVALID' })
  t.same((await store.status()).problems, [])
})

t.test('an unknown name gets the reply by which a later release recognizes an earlier one', async (t) => {
  t.match(await read('.later', new Uint8Array()), unknown)
  t.match(await call('.later', new Uint8Array()), unknown)
})
