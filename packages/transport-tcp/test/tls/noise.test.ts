import { once } from 'node:events'
import { connect } from 'node:net'
import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { tcp } from '../../src/index.ts'

t.test('health checks are logged once a minute, and do not hide a refused certificate', async (t) => {
  const authority = await makeAuthority()
  const lines: { readonly authorizationError?: unknown }[] = []
  const logger = { ...silentLogger, warn: (fields: object) => void lines.push(fields) }
  const tls = { credentials: await authority.issue({ name: 'server' }) }
  await using listener = await tcp({ tls, logger, clock: manualClock() }).listen(
    '127.0.0.1:0',
    async (frame) => frame,
  )
  const port = Number(listener.address.split(':')[1])
  for (let count = 0; count < 20; count++)
    await once(connect(port, '127.0.0.1').end('GET / HTTP/1.0\r\n\r\n').resume(), 'close')
  const credentials = await authority.issue({ name: 'client', until: new Date(Date.now() - 1_000) })
  await t.rejects(tcp({ tls: { credentials } }).connect(listener.address))
  await until(() => lines.some(({ authorizationError }) => authorizationError === 'CERT_HAS_EXPIRED'))
  t.equal(lines.length, 2)
})
