import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from 'node:tls'
import t from 'tap'
import { tcp } from '../../src/index.ts'
import { holderOf } from '../../src/secret/derive.ts'

const fixture = JSON.parse(readFileSync(new URL('fixture-1.json', import.meta.url), 'utf8'))

t.test('a secret has the names and keys of version 1', async (t) => {
  const { serverName, credentials } = holderOf(fixture.secret.toUpperCase())
  t.equal(serverName, fixture.serverName)
  for (const field of ['authorities', 'certificate']) {
    const [made, recorded] = [credentials, fixture].map((each) => new X509Certificate(each[field]))
    t.same(
      [made!.subject, made!.issuer, made!.subjectAltName],
      [recorded!.subject, recorded!.issuer, recorded!.subjectAltName],
    )
    t.ok(made!.publicKey.equals(recorded!.publicKey), field)
    t.same([made!.validFromDate.getUTCFullYear(), made!.validToDate.getUTCFullYear()], [1970, 9999])
    t.equal(made!.ca, field === 'authorities')
  }
})

t.test('a client with the certificates of version 1 is served', async (t) => {
  const { secret, serverName: servername, certificate: cert, authorities: ca } = fixture
  await using listener = await tcp({ secret }).listen('127.0.0.1:0', async (frame) => frame)
  const { key } = holderOf(secret).credentials
  const port = Number(listener.address.split(':')[1])
  const socket = connect({ host: '127.0.0.1', port, servername, cert, key, ca })
  t.teardown(() => socket.destroy())
  const [preamble] = await once(socket, 'data')
  t.same([preamble.toString('latin1', 0, 4), socket.getProtocol()], ['QUOR', 'TLSv1.3'])
})
