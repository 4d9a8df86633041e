import assert from 'node:assert/strict'
import { type Logger, silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { handle } from '../rpc/api.ts'
import type { Authentication } from '../rpc/authentication.ts'
import type { Need } from '../rpc/authorization.ts'
import { isOutcomeUnknown } from '../rpc/errors.ts'
import { scramLogin } from '../rpc/scram/client.ts'
import { scramCredential, type ScramCredential } from '../rpc/scram/keys.ts'
import { scramMechanism } from '../rpc/scram/server.ts'
import { counted, greet, rejectsWithCode, type RpcScenario } from './rpc-harness.ts'

const mechanism = 'SCRAM-SHA-256'
const whoAsks = handle(greet, (_, { principal }) => ({ text: principal }))
const question = { name: 'you' }

let alice: Promise<ScramCredential> | undefined

/** Knows alice, whose password is `wonderland`. */
function knowsAlice(more: Partial<Authentication> = {}): Authentication {
  const credentialOf = async (user: string): Promise<ScramCredential | undefined> =>
    user === 'alice' ? (alice ??= scramCredential(mechanism, 'wonderland', { iterations: 4_096 })) : undefined
  return { mechanisms: [scramMechanism({ mechanism, credentialOf })], ...more }
}

const asAlice = scramLogin({ user: 'alice', password: 'wonderland', mechanism })

/** Authentication and authorization, end to end. */
export const securityScenarios: readonly RpcScenario[] = [
  {
    name: 'a client that has logged in is served, and the handler receives its principal',
    async run(harness) {
      const server = await harness.serve({ handlers: [whoAsks], authentication: knowsAlice() })
      const client = harness.client(server, { credentials: asAlice })
      assert.deepEqual(await client.request(greet, question), { text: 'User:alice' })
    },
  },
  {
    name: 'a client that has not logged in is refused, and no handler is called',
    async run(harness) {
      let calls = 0
      const handler = handle(greet, () => {
        calls++
        return { text: '' }
      })
      const server = await harness.serve({ handlers: [handler], authentication: knowsAlice() })
      const error = await rejectsWithCode(
        'RPC_NOT_AUTHENTICATED',
        harness.client(server).request(greet, question),
      )
      assert.equal(isOutcomeUnknown(error), false)
      assert.equal(calls, 0)
    },
  },
  {
    name: 'a wrong password, an unknown user and an unknown mechanism are refused, the first two alike',
    async run(harness) {
      const server = await harness.serve({ handlers: [whoAsks], authentication: knowsAlice() })
      const messages: string[] = []
      for (const [user, password, spoken] of [
        ['alice', 'looking-glass', mechanism],
        ['bob', 'wonderland', mechanism],
        ['alice', 'wonderland', 'SCRAM-SHA-512'],
      ] as const) {
        const credentials = scramLogin({ user, password, mechanism: spoken })
        const client = harness.client(server, { credentials })
        const error = await rejectsWithCode('RPC_LOGIN_FAILED', client.request(greet, question))
        messages.push(error.message)
      }
      assert.equal(messages[0], messages[1])
      assert.match(messages[2] ?? '', /SCRAM-SHA-256/)
    },
  },
  {
    name: 'a client with credentials refuses a server that does not accept logins',
    async run(harness) {
      const server = await harness.serve({ handlers: [whoAsks] })
      const client = harness.client(server, { credentials: asAlice })
      await rejectsWithCode('RPC_LOGIN_FAILED', client.request(greet, question))
    },
  },
  {
    name: 'a login that has expired is renewed on the same connection',
    async run(harness) {
      const clock = manualClock()
      const authentication = knowsAlice({ loginLifetimeMs: 1_000 })
      const server = await harness.serve({ handlers: [whoAsks], authentication, clock })
      const { transport, connects } = counted(harness.underTest.transport)
      const client = harness.client(server, { credentials: asAlice, clock, transport })
      for (let round = 0; round < 3; round += 1) {
        assert.deepEqual(await client.request(greet, question), { text: 'User:alice' })
        await clock.advance(1_000)
      }
      assert.equal(connects(), 1)
    },
  },
  {
    name: 'an unauthorized request is refused before the handler is called, and each decision is reported',
    async run(harness) {
      const told: string[] = []
      const tell =
        (how: string) =>
        (fields: object): void =>
          void told.push(`${(fields as { resourceName: string }).resourceName} ${how}`)
      const audit: Logger = { ...silentLogger, info: tell('refused'), debug: tell('allowed') }
      const needs = (request: unknown): Need[] => [
        { operation: 'read', resourceType: 'person', resourceName: (request as { name: string }).name },
      ]
      const server = await harness.serve({
        handlers: [whoAsks],
        authentication: knowsAlice(),
        authorization: {
          needs: new Map([[greet.key, needs]]),
          isAllowed: ({ principal, resourceName }) => principal === 'User:alice' && resourceName === 'you',
          audit,
        },
      })
      const client = harness.client(server, { credentials: asAlice })
      await client.request(greet, question)
      const error = await rejectsWithCode('RPC_NOT_AUTHORIZED', client.request(greet, { name: 'me' }))
      assert.equal(isOutcomeUnknown(error), false)
      assert.deepEqual(told, ['you allowed', 'me refused'])
    },
  },
  {
    name: 'an API without required permissions is not served',
    async run(harness) {
      const authorization = { needs: new Map(), isAllowed: () => true }
      await assert.rejects(harness.serve({ handlers: [whoAsks], authorization }), TypeError)
    },
  },
]
