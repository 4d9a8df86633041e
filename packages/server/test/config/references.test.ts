// Own process: it changes the environment.
import { join } from 'node:path'
import t from 'tap'
import { loadConfig } from '../../src/config/load-config.ts'

const config = (rack: string): string => `rack: ${rack}
nodeId: \${env:TEST_NODE}
roles: [controller]
dataDirectory: data
listener: { host: localhost, port: 1 }
controllers: [{ id: 7, address: 'node-\${env:TEST_NODE}:1' }]
`
process.env['TEST_NODE'] = '7'

t.test('values come from the environment and from files, and are not read again', async (t) => {
  const directory = t.testdir({ 'a.yaml': config('${file:rack}'), rack: 'a\nlogLevel: ${env:TEST_NODE}\n' })
  const { nodeId, controllers, rack } = await loadConfig(join(directory, 'a.yaml'))
  t.strictSame([nodeId, controllers[0]?.address, rack], [7, 'node-7:1', 'a\nlogLevel: ${env:TEST_NODE}'])
})

t.test('in quotes, digits are text', async (t) => {
  const directory = t.testdir({ 'a.yaml': config("'${env:TEST_NODE}'") })
  t.equal((await loadConfig(join(directory, 'a.yaml'))).rack, '7')
})

t.test('a reference to nothing is refused with its line', async (t) => {
  const directory = t.testdir({ 'a.yaml': config('${env:TEST_UNSET}'), 'b.yaml': config('${file:none}') })
  await t.rejects(loadConfig(join(directory, 'a.yaml')), {
    code: 'CONFIG_INVALID',
    message: /a.yaml:1: .*TEST_UNSET.* not set/,
  })
  await t.rejects(loadConfig(join(directory, 'b.yaml')), {
    code: 'CONFIG_INVALID',
    message: /b.yaml:1: .*ENOENT/,
  })
})

t.test('digits are text where a string is expected', async (t) => {
  const directory = t.testdir({ 'a.yaml': config('${env:TEST_NODE}'), 'b.yaml': config('007') })
  t.equal((await loadConfig(join(directory, 'a.yaml'))).rack, '7')
  t.equal((await loadConfig(join(directory, 'b.yaml'))).rack, '007')
})
