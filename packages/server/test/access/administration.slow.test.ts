// Virtual time.
import { freeAddress } from '@quorate/base/testing'
import t from 'tap'
import * as embedded from '@quorate/controller'
import { connectStore, openStore } from '@quorate/store'
import { openNode } from '../../src/node/open-node.ts'
import { userMechanisms } from '../../src/node/user-mechanisms.ts'
import { run } from '../cli/quorate.ts'

const directory = t.testdir({ password: 'pencil' })
const address = await freeAddress()
const node = await openNode({
  path: `${directory}/node`,
  id: 1,
  clusterId: 'here',
  roles: ['controller'],
  controllers: { 1: address },
})
t.teardown(() => node.close())
await node.ready()
const quorate = (line: string, ...more: string[]) =>
  run([...line.split(' '), ...more, '--bootstrap', address])
const set = (bits: number) =>
  quorate(`users set al --mechanism SCRAM-SHA-${bits} --password-file`, `${directory}/password`)
const quiet = { code: 0, stderr: /^$/ }

t.test('users remove leaves no credential, and users set names the one that it leaves', async (t) => {
  t.match(await set(256), quiet)
  t.match(await set(512), { code: 0, stderr: /al still has a password for SCRAM-SHA-256/ })
  t.match(await quorate('users remove al'), { ...quiet, stdout: /SCRAM-SHA-256 and SCRAM-SHA-512/ })
  t.equal(node.store.image.credentials.size, 0)
  t.match(await quorate('users remove al'), { code: 1, stderr: /RESOURCE_NOT_FOUND/ })
  for (const bits of [256, 512]) {
    await set(bits)
    t.same(JSON.parse((await quorate('users remove al --json')).stdout), {
      name: 'al',
      mechanism: `SCRAM-SHA-${bits}`,
    })
  }
  await Promise.all([set(256), set(512)])
  t.match(await quorate('users remove al --mechanism SCRAM-SHA-512'), { code: 0, stderr: /still has/ })
})

t.test('an unknown user gets the same challenge as a real one', async (t) => {
  await set(512)
  const [scram, plain] = userMechanisms(['SCRAM-SHA-512', 'PLAIN'], () => node.store.image)
  for (const user of ['al', 'unknown'])
    t.match(
      Buffer.from((await scram!.begin()(Buffer.from(`n,,n=${user},r=a`))).message).toString(),
      /,s=.{44},i=4096$/,
    )
  await t.rejects(plain!.begin()(Buffer.from('\0unknown\0pencil')), /wrong user or password/)
})

t.test('acls remove names what the principal still has', async (t) => {
  await quorate('acls add --allow-principal User:al --allow-principal User:bo --topic a')
  await quorate('acls add --allow-principal User:al --topic al- --resource-pattern-type prefixed')
  t.match(await quorate('acls remove --principal User:al'), {
    code: 0,
    stderr: /User:al still has an ACL: allow all on the prefixed topic al-/,
  })
  t.equal(node.store.image.acls.size, 2)
  t.match(await quorate('acls remove --principal User:al --resource-pattern-type any'), quiet)
})

t.test('acls add warns of an ACL that can match nothing', async (t) => {
  for (const [flag, useless, useful] of [
    [
      '--deny-host',
      ['localhost', '127.0.0.0/8', '0:0:0:0:0:0:0:1', '::ffff:127.0.0.1'],
      ['*', '127.0.0.1', '::1'],
    ],
    [
      '--deny-principal',
      ['user:al', 'Group:a', 'User:al*', 'User:CN=a, O=b'],
      ['User:*', 'User:CN=*.a,O=b\\, Inc'],
    ],
    ['--allow-principal', ['user:al'], ['Service:own']],
    ['--topic', ['a*'], ['*', 'a.b_c-d']],
  ] as const) {
    const add = (value: string) => quorate('acls add --deny-principal User:x --group a*', flag, value)
    for (const value of useless)
      t.match(await add(value), { code: 0, stderr: /ACL_UNMATCHABLE: .*matches/ }, value)
    for (const value of useful) t.match(await add(value), quiet, value)
  }
})

t.test('an embedded controller can authorize followTopics', async (t) => {
  const listen = await freeAddress()
  await using _ = await openStore(embedded.controller, {
    path: `${directory}/embedded`,
    clientListeners: [{ listen }],
    authorization: {
      commandNeeds: () => [],
      rowNeeds: (read) => embedded.rowNeeds(read, () => undefined),
      isAllowed: ({ resourceName }) => resourceName === 'mine',
    },
  })
  await using client = connectStore(embedded.controller, { peers: [listen] })
  await t.resolves(embedded.followTopics(client, ['mine']).next())
  await t.rejects(embedded.followTopics(client, ['other']).next(), { code: 'STORE_NOT_AUTHORIZED' })
})
