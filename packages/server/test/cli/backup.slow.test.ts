// Virtual time.
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { createLog } from '@quorate/log'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { openDirectory } from '../../src/directory/open-directory.ts'
import { openNode } from '../../src/node/open-node.ts'
import { run } from './quorate.ts'

const config = (...lines: readonly string[]): string =>
  [
    'nodeId: 2',
    'roles: [controller]',
    'dataDirectory: restored',
    'listener: { host: 127.0.0.1, port: 19002 }',
    'controllers: [{ id: 2, address: "127.0.0.1:19002" }, { id: 3, address: "127.0.0.1:19003" }]',
    ...lines,
  ].join('\n')

t.test('a cluster is backed up, and restored to a new quorum that others join', async (t) => {
  const root = t.testdir({ 'node.yaml': config(), 'other.yaml': config('clusterId: other') })
  const [file, damaged] = [join(root, 'shop.backup'), join(root, 'damaged')]
  const address = `127.0.0.1:${await freePort()}`
  const roles = ['controller', 'broker'] as const
  const old = await openNode({
    path: join(root, 'old'),
    id: 1,
    clusterId: 'shop',
    roles,
    controllers: { 1: address },
  })
  await old.ready()
  t.equal(
    (await run(['topics', 'create', 'orders', '--replication-factor', '1', '--bootstrap', address])).stderr,
    '',
  )
  t.match(await run(['backup', file, '--bootstrap', address]), {
    code: 0,
    stdout: /^wrote .*cluster shop at offset \d+/,
  })
  await old.close()

  t.match(await run(['backup', file, '--verify']), { code: 0, stdout: /^verified / })
  t.match(await run(['backup', file]), { code: 2, stderr: /--bootstrap/ })
  t.match(await run(['backup', file, '--export', file]), { code: 2, stderr: /overwrite/ })
  await run(['backup', file, '--export', join(root, 'rows.jsonl')])
  t.match(await readFile(join(root, 'rows.jsonl'), 'utf8'), /^{"type":"topics","set":{.*"name":"orders"/m)

  await writeFile(damaged, (await readFile(file)).subarray(0, -1))
  const restore = (from: string, name = 'node.yaml') => run(['restore', from, '--config', join(root, name)])
  t.match(await restore(damaged), { code: 1, stderr: /STORE_BACKUP_INVALID/ })
  t.match(await restore(file, 'other.yaml'), { code: 1, stderr: /CLUSTER_ID_INVALID.*"shop"/ })
  t.notOk((await readdir(root)).includes('restored'))
  t.match(await restore(file), { code: 0, stdout: /node 2 is the only voter/ })
  t.match(await restore(file), { code: 1, stderr: /DIRECTORY_ALREADY_FORMATTED/ })

  await using directory = await openDirectory(join(root, 'restored'), { nodeId: 2, clusterId: 'shop' })
  const network = memoryNetwork()
  const controllers = { 2: '127.0.0.1:19002', 3: '127.0.0.1:19003' }
  const common = (id: 2 | 3) =>
    ({
      id,
      clusterId: 'shop',
      roles: ['controller'],
      controllers,
      transport: network.transport(controllers[id]),
    }) as const
  await using two = await openNode({ ...common(2), path: directory.metadataPath })
  await using three = await openNode({ ...common(3), path: join(root, 'joined'), start: 'join' })
  await Promise.all([two.ready(), three.ready()])
  t.same(
    [...three.store.image.topics].map(({ name }) => name),
    ['orders'],
  )
  t.ok(three.store.restoredAt > old.store.offset)
})

t.test('a node does not start empty on the log of an older layout', async (t) => {
  const root = t.testdir({ 'node.json': '{ "version": 1, "nodeId": 1 }', guard: '' })
  await createLog({ path: join(root, 'log') })
  for (const path of [root, join(root, 'log')]) {
    const options = { id: 1, clusterId: 'shop', roles: ['controller'], controllers: { 1: 'one' } } as const
    await t.rejects(openNode({ ...options, path, transport: memoryNetwork().transport('one') }), {
      code: 'STORE_DIRECTORY_INVALID',
      details: { path },
    })
  }
})
