// Virtual time.
// Own process: it replaces functions of built-in modules.
import fs from 'node:fs/promises'
import { get } from 'node:https'
import { syncBuiltinESMExports } from 'node:module'
import { freeAddress } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import { scramCredential, scramMechanism } from '@quorate/transport'
import t from 'tap'
import { openStore } from '@quorate/store'
import { openMonitor } from '../../src/index.ts'
import { common, definition } from '../notes.ts'

t.test('a member that is opening responds with 503', async (t) => {
  await using monitor = await openMonitor({ port: 0 })
  const statuses = new Set<number>()
  const { statfs } = fs
  // The node measures its disk after it has told the monitor of itself, and before it starts Raft.
  t.capture(fs, 'statfs', async (path: string) => {
    for (const page of ['metrics', 'api/overview'])
      statuses.add((await fetch(`http://${monitor.address}/${page}`)).status)
    return statfs(path)
  })
  syncBuiltinESMExports()
  t.teardown(() => {
    fs.statfs = statfs
    syncBuiltinESMExports()
  })
  const peers = { 1: await freeAddress() }
  await using _ = await openStore(definition, { ...common, path: t.testdir(), id: 1, peers, monitor })
  await until(() => statuses.has(200))
  t.same(statuses, new Set([503, 200]))
})

t.test('logins wait for each other, and the names of the certificate are accepted', async (t) => {
  const credentials = await (await makeAuthority()).issue({ name: 'shop' })
  const credential = await scramCredential('SCRAM-SHA-256', 'password')
  const mechanisms = [scramMechanism({ mechanism: 'SCRAM-SHA-256', credentialOf: () => credential })]
  const clientListeners = [{ listen: await freeAddress(), authentication: { mechanisms } }]
  await using monitor = await openMonitor({ port: 0, tls: { credentials } })
  await using _ = await openStore(definition, { ...common, path: t.testdir(), monitor, clientListeners })
  const scrape = (host: string) =>
    new Promise((resolve, reject) => {
      const options = { ca: credentials.authorities, agent: false, auth: 'ann:password', headers: { host } }
      get(`https://${monitor.address}/metrics`, { ...options, servername: 'shop.example' }, (response) =>
        resolve(response.resume().statusCode),
      ).on('error', reject)
    })
  t.same(new Set(await Promise.all(Array.from({ length: 12 }, () => scrape('localhost')))), new Set([200]))
  t.same([await scrape('Shop.example:9404'), await scrape('other.example')], [200, 421])
})
