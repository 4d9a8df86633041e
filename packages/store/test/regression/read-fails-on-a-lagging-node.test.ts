import { readFileSync } from 'node:fs'
import { errorCode, silentLogger } from '@quorate/base'
import t, { type Test } from 'tap'
import { connectStore, openStore } from '../../src/index.ts'
import { answerRead, decodeRead, encodeRead } from '../../src/protocol/messages/read-message.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { lookups } from '../programs/failed-reads.ts'
import { clientSite } from '../support/client-site.ts'

/** Node 3 lacks row 1, and is the client's next node after 2. The row also gives the right to call `echo`. */
async function besideLaggingNode(t: Test) {
  const { clock, network, nodes, open, lead, write, stop } = clientSite(t)
  const start = (id: number) => {
    const authorization = {
      commandNeeds: ({ command }: Any) => (command === 'echo' ? [{ resourceType: 'row' }] : []),
      isAllowed: ({ resourceType }: Any) => resourceType !== 'row' || nodes[id].image.notes.size > 0,
    }
    return open(id, { open: (options) => openStore(lookups, { ...options, authorization }) })
  }
  await clock.settle(Promise.all([1, 2, 3].map(start)))
  await clock.advance(5_000)
  await lead(1)
  network.partition(['n3'], ['n1', 'n2'])
  await write(1, 1)
  await clock.settle(nodes[2].barrier())
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: ({ code }: Any) => void warnings.push(code) }
  const transport = network.transport('client')
  const client = connectStore(lookups, { clock, logger, transport, peers: ['n2', 'n3', 'n1'] })
  t.teardown(() => clock.settle(client.close()))
  const read = (command: string, input: object) =>
    clock.settle((client.read as Any)[command](input).catch(errorCode))
  return { read, stop, warnings }
}

for (const [fails, command, input] of [
  ['throws', 'textOf', { id: 1 }],
  ['would write', 'ensure', { id: 1 }],
  ['is denied', 'echo', { bytes: 0 }],
] as const)
  t.test(`a read that ${fails} on a lagging node continues at a current one`, async (t) => {
    const { read, stop, warnings } = await besideLaggingNode(t)
    t.equal(await read(command, input), '')
    await stop(2)
    t.same([await read(command, input), warnings], ['', []])
  })

t.test('a failed read counts as an earlier one, and goes back only with a warning', async (t) => {
  const { read, stop, warnings } = await besideLaggingNode(t)
  t.same([await read('textOf', { id: 2 }), warnings], ['STORE_COMMAND_FAILED', []])
  for (const id of [2, 1]) await stop(id)
  t.same([await read('textOf', { id: 1 }), warnings], ['STORE_COMMAND_FAILED', ['STORE_NODE_BEHIND']])
})

t.test('a failed read has the bytes of its fixture', async (t) => {
  const fixture = readFileSync(new URL('../fixtures/failed-read-1/response', import.meta.url))
  const reply = { kind: 'failed', code: 'STORE_COMMAND_FAILED', message: 'no row', offset: 9 } as const
  const response = await answerRead(encodeRead({ command: 'textOf', input: new Uint8Array() }), () => reply)
  t.same([Buffer.from(response), decodeRead(fixture)], [fixture, reply])
})
