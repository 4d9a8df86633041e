// Virtual time.
import { PassThrough } from 'node:stream'
import { text } from 'node:stream/consumers'
import t from 'tap'
import { addAcls } from '../../src/admin/acls.ts'
import { changeConfigs } from '../../src/admin/configs.ts'
import { changeQuotas } from '../../src/admin/quotas.ts'
import { completions, runLine } from '../../src/admin/shell/commands.ts'
import { runShell } from '../../src/cli/interactive-shell.ts'
import { openImage } from '../../src/admin/shell/open-image.ts'
import { treeOf } from '../../src/admin/shell/tree.ts'
import { setPassword } from '../../src/admin/users.ts'
import { openCluster } from './cluster.ts'

const { signal } = new AbortController()

/** The metadata of a stopped node, as a tree. */
async function storedTree(path: string) {
  {
    await using cluster = await openCluster({ path })
    await cluster.execute.createTopics({ topics: [{ name: 'orders', numPartitions: 2 }, { name: 'other' }] })
    const set = new Map([['ssl.key.password', 'pencil']])
    await changeConfigs(cluster, [{ kind: 'cluster', name: '', set, unset: [] }])
    await changeQuotas(cluster, { userDefault: true }, { set: new Map([['producer_byte_rate', '5']]) })
    await addAcls(cluster, { allowPrincipal: ['User:alice'], topic: ['orders'] })
    const alice = { name: 'team/alice', mechanism: 'SCRAM-SHA-256', iterations: 4_096 } as const
    await setPassword(cluster, { ...alice, password: 'pencil' })
  }
  await using image = await openImage({ path }, signal)
  return treeOf(image.current())
}

t.test('metadata are looked at as files', async (t) => {
  const root = await storedTree(t.testdir())
  const run = (line: string, path: readonly string[] = []): readonly string[] => [
    ...runLine({ root, path }, line.split(' ')).lines,
  ]
  t.same(run('ls /topics'), ['orders', 'other'])
  t.same(run('ls topics/orders'), ['id', '0', '1'])
  t.match(JSON.parse(run('cat /image/topics/orders/0')[0]!), { partitionId: 0, leaderEpoch: 0 })
  t.same(run('pwd', ['topics', 'orders']), ['/topics/orders'])
  t.same(run('find .', ['topics', 'other']), ['.', './id', './0'])
  t.same(runLine({ root, path: ['topics', 'orders'] }, ['cd', '../other']).path, ['topics', 'other'])
  t.same(run('cat cluster/id'), ['here'])
  t.equal(run('ls acls').length, 1)
  t.match(run('tree features').join('\n'), 'metadata.version: 27')

  const everything = run('tree /').join('\n')
  t.match(everything, 'team%2Falice:')
  t.match(everything, 'user=<default>: {"producer_byte_rate":5}')
  t.match(everything, '(hidden)')
  t.notMatch(everything, /pencil|storedKey/)
})

t.test('a place that is not there, a file that is none, and unknown words say so', async (t) => {
  const root = await storedTree(t.testdir())
  for (const line of ['ls /shoes', 'cat /topics', 'cd /topics/orders/id', 'cat topics/orders/7', 'fly'])
    t.throws(() => [...runLine({ root, path: [] }, line.split(' ')).lines], { code: 'USAGE' }, line)
  t.same(completions({ root, path: [] }, 'ls /topics/o'), ['/topics/orders/', '/topics/other/'])
  t.same(completions({ root, path: ['topics'] }, 'cat orders/i'), ['orders/id'])
  t.same(completions({ root, path: [] }, 'c'), ['cat', 'cd'])
  t.same(completions({ root, path: [] }, 'ls /shoes/o'), [])
})

t.test('lines are read until the user exits, including invalid ones', async (t) => {
  const root = await storedTree(t.testdir())
  const [input, output] = [new PassThrough(), new PassThrough()]
  const printed = text(output)
  input.write('cd topics\nls\nfly\npwd\nexit\nls\n')
  await runShell(() => root, { input, output }, signal)
  output.end()
  t.equal(
    await printed,
    '/> /topics> orders\nother\n/topics> error USAGE: unknown shell command "fly". Type help to list the commands.\n/topics> /topics\n/topics> ',
  )
})

t.test('lines can come from a file', async (t) => {
  const root = await storedTree(t.testdir())
  const [input, output] = [new PassThrough(), new PassThrough()]
  const printed = text(output)
  input.end('ls /topics\ncat /cluster/id\n')
  await runShell(() => root, { input, output }, signal)
  output.end()
  t.match(await printed, /orders\nother\n.*here\n/)
})

t.test('without a place to look at, there is nothing to see', async (t) => {
  await t.rejects(openImage({}, signal), { code: 'USAGE' })
})
