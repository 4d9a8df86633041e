// Own process: it replaces `dns.lookup`.
import dns from 'node:dns'
import t, { type Test } from 'tap'
import { tcp } from '../src/index.ts'

/** Replaces the resolver with one that answers only when the test calls `answer`. */
function mockResolver(t: Test) {
  const callbacks: ((error: Error | null, addresses?: dns.LookupAddress[]) => void)[] = []
  t.intercept(dns, 'lookup', {
    value: (_name: string, _options: object, done: never) => callbacks.push(done),
  })
  const answer = (error: Error | null = null) =>
    callbacks.at(-1)!(error, [{ address: '127.0.0.1', family: 4 }])
  return { callbacks, answer }
}

t.test('attempts of all transports share an unfinished lookup, and nothing is cached', async (t) => {
  await using listener = await tcp().listen('127.0.0.1:0', async (frame) => frame)
  const address = listener.address.replace('127.0.0.1', 'node.test')
  const { callbacks, answer } = mockResolver(t)
  const message = `the name of ${address} was not resolved within 1 ms`
  for (const _ of [1, 2])
    await t.rejects(tcp({ connectTimeoutMs: 1 }).connect(address), { code: 'TRANSPORT_UNREACHABLE', message })
  const joined = [tcp().connect(address), tcp().connect(address)]
  t.equal(callbacks.length, 1)
  answer()
  for (const connection of await Promise.all(joined)) await connection.close()

  const failing = [tcp().connect(address), tcp().connect(address)]
  t.equal(callbacks.length, 2)
  answer(new Error('no answer'))
  await Promise.all(
    failing.map((each) => t.rejects(each, { code: 'TRANSPORT_UNREACHABLE', message: /no answer/ })),
  )

  const again = tcp().connect(address)
  answer()
  await (await again).close()
  t.equal(callbacks.length, 3)
})
