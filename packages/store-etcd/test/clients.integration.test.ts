import { readFileSync } from 'node:fs'
import { startProxy } from '@quorate/testkit'
import { findEtcd, notInstalled, startEtcd } from '@quorate/testkit/etcd'
import t from 'tap'
import { failedReadsOn } from '../../store/test/programs/failed-reads.ts'
import { type Database, idOf, storeIdsOn } from '../../store/test/programs/store-id.ts'
import { takingTurnsOn } from '../../store/test/programs/taking-turns.ts'
import { etcd } from '../src/index.ts'
import { addUsers } from './support/users.ts'

if (findEtcd() === undefined) t.pass('skipped', { skip: notInstalled })
else {
  const servers = await startEtcd()
  t.teardown(() => servers[Symbol.asyncDispose]())
  const { endpoints, ask } = servers
  const database: Database = {
    hasHistory: false,
    logOf: (name, options) => etcd({ endpoints, name, ...options }),
    deleteId: (name) => ask('kv/deleterange', { key: btoa(`quorate/${name}/id`) }),
    async deleteLog(name) {
      await ask('kv/deleterange', { key: btoa(`quorate/${name}/end`) })
      await ask('kv/deleterange', { key: btoa(`quorate/${name}/log`), range_end: btoa(`quorate/${name}0`) })
    },
  }
  storeIdsOn(database)
  takingTurnsOn((name) => database.logOf(name))

  failedReadsOn(async (listen) => {
    const proxy = await startProxy({ host: '127.0.0.1', port: Number(endpoints[0]?.split(':')[1]) })
    const log = etcd({ endpoints: [`127.0.0.1:${proxy.port}`], name: 'lagging', listen })
    const cut = () => proxy[Symbol.asyncDispose]()
    return { log, cut, [Symbol.asyncDispose]: cut }
  })

  t.test('a store has the id of its fixture', async (t) => {
    const fixture = readFileSync(new URL('fixtures/store-id-1/key.txt', import.meta.url), 'utf8')
    const [key, value] = fixture.trim().split(' ').map(btoa)
    await idOf(database.logOf('sample'))
    await ask('kv/put', { key, value })
    t.equal(await idOf(database.logOf('sample')), '4503599627370497')
  })

  t.test('a user who may only read opens a store with and without an id', async (t) => {
    const idFor = (name: string) =>
      idOf(etcd({ endpoints, name: 'mine', user: { name, password: 'secret' } }))
    await idOf(database.logOf('mine'))
    await database.deleteId('mine')
    const perm = { permType: 'READ', key: btoa('quorate/mine/'), range_end: btoa('quorate/mine0') }
    await ask('auth/role/add', { name: 'reader' })
    await ask('auth/role/grant', { name: 'reader', perm })
    await ask('auth/user/add', { name: 'reader', password: 'secret' })
    await ask('auth/user/grant', { user: 'reader', role: 'reader' })
    await addUsers(servers)
    t.equal(await idFor('reader'), undefined)
    const id = await idFor('service')
    t.same([typeof id, await idFor('reader')], ['string', id])
  })
}
