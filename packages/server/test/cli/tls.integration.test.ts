// Own process: it changes the environment.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { formatDirectory } from '../../src/directory/format-directory.ts'
import { quorate, run, start } from './quorate.ts'
import { singleNode } from './single-node.ts'

const authority = await makeAuthority()
const [node, client] = [await authority.issue({ name: 'node-1' }), await authority.issue({ name: 'client' })]

t.test('a node with tls in its config file is only for those with a certificate', async (t) => {
  const port = await freePort()
  const directory = t.testdir({
    'node.yaml': singleNode(
      port,
      'tls: { certificate: node.crt, key: node.key, authorities: authority.crt }',
    ),
  })
  const files = {
    'node.crt': node.certificate,
    'node.key': node.key,
    'client.crt': client.certificate,
    'client.key': client.key,
    'authority.crt': authority.certificate,
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text)
  await formatDirectory({ directory: join(directory, 'data'), clusterId: 'encrypted', nodeId: 1 })
  const running = start(['start', '--config', join(directory, 'node.yaml')])
  t.teardown(() => running.kill())
  await running.printed('"msg":"ready"')

  const describe = ['describe', '--bootstrap', `127.0.0.1:${port}`]
  const stranger = await quorate(describe)
  t.not(stranger.code, 0)
  t.match(stranger.stderr, /TRANSPORT_UNTRUSTED.*requires a secret or TLS/)

  const variables = { TLS_CERTIFICATE: 'client.crt', TLS_KEY: 'client.key', TLS_AUTHORITIES: 'authority.crt' }
  for (const [name, file] of Object.entries(variables)) process.env[name] = join(directory, file)
  t.teardown(() => {
    for (const name of Object.keys(variables)) delete process.env[name]
  })
  const known = await quorate(describe)
  t.equal(known.code, 0, known.stderr)
  t.match(known.stdout, /encrypted/)

  process.env['TLS_KEY'] = join(directory, 'node.key')
  t.match((await run(describe)).stderr, /TLS_FILES_INVALID/)
})
