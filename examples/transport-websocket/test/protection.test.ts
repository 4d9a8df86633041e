import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { webSocketTransport } from '../src/web-socket-transport.ts'

t.test('with TLS and a token, only a peer that has both is served', async (t) => {
  const { certificate: cert, key, authorities: ca } = await (await makeAuthority()).issue({ name: 'node' })
  const secured = webSocketTransport({ tls: { cert, key, ca }, token: 'right' })
  await using listener = await secured.listen('127.0.0.1:0', async (frame) => frame)
  await using connection = await webSocketTransport({ tls: { ca }, token: 'right' }).connect(listener.address)
  t.same(await connection.request(Uint8Array.of(7)), Uint8Array.of(7))
  for (const [options, code] of [
    [{ tls: { ca }, token: 'wrong' }, 'TRANSPORT_UNTRUSTED'],
    [{ tls: { ca } }, 'TRANSPORT_UNTRUSTED'],
    [{ tls: {}, token: 'right' }, 'TRANSPORT_UNREACHABLE'],
    [{ token: 'right' }, 'TRANSPORT_UNREACHABLE'],
  ] as const)
    await t.rejects(webSocketTransport(options).connect(listener.address), { code })
})
