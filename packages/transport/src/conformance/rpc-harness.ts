import assert from 'node:assert/strict'
import { fields, systemClock, systemRandom, text } from '@quorate/base'
import { defineApi, handle } from '../rpc/api.ts'
import { rpcClient } from '../rpc/client.ts'
import type { RpcClient, RpcClientOptions } from '../rpc/client.ts'
import { RpcError } from '../rpc/errors.ts'
import { serveRpc } from '../rpc/server.ts'
import type { RpcServer, RpcServerOptions } from '../rpc/server.ts'
import type { Transport } from '../transport.ts'
import type { TransportUnderTest } from './harness.ts'

/** The API of the scenarios. */
export const greet = defineApi({
  key: 1_000,
  name: 'greet',
  versions: [{ request: fields({ name: text(100) }), response: fields({ text: text(100) }) }],
})

/** Answers {@link greet}. */
export const hello = handle(greet, ({ name }) => ({ text: `hello ${name}` }))

/** A server and a client, with factories for more. */
class RpcHarness {
  readonly underTest: TransportUnderTest
  readonly #opened: AsyncDisposable[] = []

  constructor(underTest: TransportUnderTest) {
    this.underTest = underTest
  }

  async serve(options: Partial<RpcServerOptions> = {}): Promise<RpcServer> {
    const { transport } = this.underTest
    const address = options.address ?? (await this.underTest.address())
    const server = await serveRpc({ transport, handlers: [hello], ...options, address })
    this.#opened.push(server)
    return server
  }

  client({ address }: Pick<RpcServer, 'address'>, options: Partial<RpcClientOptions> = {}): RpcClient {
    const { transport } = this.underTest
    const client = rpcClient({ transport, clock: systemClock, random: systemRandom, address, ...options })
    this.#opened.push(client)
    return client
  }

  async close(): Promise<void> {
    for (const resource of this.#opened.toReversed()) await resource[Symbol.asyncDispose]()
    await this.underTest.teardown()
  }
}

/** One rule of the RPC layer. */
export interface RpcScenario {
  readonly name: string
  run(harness: RpcHarness): Promise<void>
}

/** A transport that counts its connections. */
export function counted(transport: Transport): { transport: Transport; connects: () => number } {
  let count = 0
  return {
    connects: () => count,
    transport: {
      maxFrameBytes: transport.maxFrameBytes,
      listen: (...given) => transport.listen(...given),
      connect(address, options) {
        count++
        return transport.connect(address, options)
      },
    },
  }
}

/** What `promise` rejects with. */
export async function failure(promise: Promise<unknown>): Promise<unknown> {
  const outcome = await promise.then(
    () => undefined,
    (error: unknown) => error,
  )
  assert.ok(outcome !== undefined, 'the request fails')
  return outcome
}

/** The RpcError that `promise` rejects with, which has `code`. */
export async function rejectsWithCode(code: string, promise: Promise<unknown>): Promise<RpcError> {
  const error = await failure(promise)
  assert.ok(error instanceof RpcError, `an RpcError, not ${String(error)}`)
  assert.equal(error.code, code)
  return error
}

/** Runs one scenario on a transport of its own. */
export async function runRpcScenario(scenario: RpcScenario, underTest: TransportUnderTest): Promise<void> {
  const harness = new RpcHarness(underTest)
  try {
    await scenario.run(harness)
  } finally {
    await harness.close()
  }
}
