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

t.test(
  'a reference supplies any decimal number where one is expected, and stays text elsewhere',
  async (t) => {
    const text = `${config('${env:TEST_NUMBER}')}balancer:\n  tolerance: \${env:TEST_NUMBER}\n`
    const directory = t.testdir({
      'a.yaml': text,
      'quoted.yaml': text.replace(/tolerance: (.*)/, "tolerance: '$1'"),
    })
    const load = (number: string, file = 'a.yaml') => {
      process.env['TEST_NUMBER'] = number
      return loadConfig(join(directory, file))
    }
    for (const number of ['0.2', '0.10', '.5', '1.0', '1', '+0.25', '5e-2']) {
      const { rack, balancer } = await load(number)
      t.strictSame([rack, balancer], [number, { tolerance: Number(number) }])
    }
    await t.rejects(load('-0.1'), { message: /:8: "balancer.tolerance": too small/ })
    for (const other of ['0,2', '20%', '', '.'])
      await t.rejects(load(other), { code: 'CONFIG_INVALID' }, `"${other}" is no number`)
    await t.rejects(load('0.2', 'quoted.yaml'), { message: /expected number, received string/ })
  },
)
