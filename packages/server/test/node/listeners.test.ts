import { chmod, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { loadConfig } from '../../src/config/load-config.ts'
import { exposedPaths } from '../../src/directory/exposed-paths.ts'
import { listenersOf } from '../../src/node/listeners.ts'

const text = `nodeId: 1
roles: [controller, broker]
dataDirectory: data
listener: { host: 127.0.0.1, port: 9093 }
controllers: [{ id: 1, address: "127.0.0.1:9093" }]
tls: { certificate: node.crt, key: node.key, authorities: authority.crt }
clientListeners:
  - { name: OPEN, host: 127.0.0.1, port: 9094 }
  - name: PUBLIC
    host: 0.0.0.0
    port: 9095
    advertised: node-1.example.org:9095
    tls: { certificate: node.crt, key: node.key, authorities: authority.crt }
    saslMechanisms: [SCRAM-SHA-512]
`

t.test('each listener has its own security, and exposed files are known', async (t) => {
  const authority = await makeAuthority()
  const node = await authority.issue({ name: 'node-1' })
  const directory = t.testdir({ 'node.yaml': text })
  await mkdir(join(directory, 'data'), { mode: 0o700 })
  const files = { 'node.crt': node.certificate, 'node.key': node.key, 'authority.crt': node.authorities }
  for (const [name, pem] of Object.entries(files))
    await writeFile(join(directory, name), pem, { mode: 0o600 })
  const config = await loadConfig(join(directory, 'node.yaml'))

  const { clientListeners, endPoints } = listenersOf(config, silentLogger)
  t.match(endPoints?.('127.0.0.1:9093'), [
    { name: 'SSL', port: 9093, securityProtocol: 1 },
    { name: 'OPEN', port: 9094, securityProtocol: 0 },
    { name: 'PUBLIC', host: 'node-1.example.org', port: 9095, securityProtocol: 3 },
  ])
  t.same(
    clientListeners?.map(({ authentication }) => authentication !== undefined),
    [false, true],
  )

  t.same(await exposedPaths(config), [])
  await chmod(join(directory, 'node.key'), 0o644)
  await chmod(join(directory, 'data'), 0o755)
  t.same(await exposedPaths(config), [
    { path: config.dataDirectory, mode: '755', wanted: '700' },
    { path: config.tls?.key, mode: '644', wanted: '600' },
  ])
})
