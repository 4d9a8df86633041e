// Virtual time.
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { formatDirectory } from '../../src/directory/format-directory.ts'
import { readIdentity } from '../../src/directory/identity.ts'
import { layoutOf } from '../../src/directory/layout.ts'
import { openNode } from '../../src/node/open-node.ts'
import { run } from './quorate.ts'

/** The config file of one of three controllers. */
async function configFile(t: Test): Promise<{ readonly config: string; readonly directory: string }> {
  const root = t.testdir()
  const directory = join(root, 'data')
  const config = join(root, 'node.yaml')
  const lines = [
    'nodeId: 1',
    'clusterId: c',
    'roles: [controller]',
    'listener: { host: 127.0.0.1, port: 19001 }',
    `dataDirectory: ${JSON.stringify(directory)}`,
    'controllers:',
    ...[1, 2, 3].map((id) => `  - { id: ${id}, address: "127.0.0.1:1900${id}" }`),
  ]
  await writeFile(config, lines.join('\n'))
  return { config, directory }
}

t.test(
  'recover wants both flags, then makes the node the only voter and leaves a trace in the log',
  async (t) => {
    const { config, directory } = await configFile(t)
    const { directoryId } = await formatDirectory({ directory, clusterId: 'c', nodeId: 1 })
    const network = memoryNetwork()
    const controllers = { 1: 'one', 2: 'two', 3: 'three' }
    const nodes = await Promise.all(
      ([1, 2, 3] as const).map((id) =>
        openNode({
          path: id === 1 ? layoutOf(directory).metadata : join(directory, '..', `${id}`),
          id,
          clusterId: 'c',
          roles: ['controller'],
          controllers,
          transport: network.transport(controllers[id]),
        }),
      ),
    )
    await Promise.all(nodes.map((node) => node.ready()))
    await Promise.all(nodes.map((node) => node.close()))

    const recover = ['recover', '--config', config, '--reason', 'two disks died']
    const refused = await run([...recover, '--as-single-voter'])
    t.equal(refused.code, 1)
    t.match(refused.stderr, 'RECOVERY_NOT_CONFIRMED')

    const done = await run([...recover, '--as-single-voter', '--accept-data-loss'])
    t.equal(done.stderr, '')
    const [, offset = ''] = /node 1 is now the only voter, from offset (\d+)/.exec(done.stdout) ?? []
    t.match(done.stdout, /before: voters 1 \(.*, 2 \(.*, 3 \(.*, epoch \d+; now epoch 100\d{4}/)
    t.match(done.stdout, 'lost: committed records')

    const dumped = await run(['log', 'dump', '--directory', directory, '--from', offset, '--json'])
    t.match(JSON.parse(dumped.stdout), {
      record: { type: 6, voters: [{ id: 1, directoryId }], recovery: { reason: 'two disks died' } },
    })
  },
)

t.test('a directory that is formatted to join records that permanently', async (t) => {
  const { config, directory } = await configFile(t)
  t.equal((await run(['format', '--config', config, '--join'])).code, 0)
  t.match(await readIdentity(directory), { nodeId: 1, joins: true })
})
