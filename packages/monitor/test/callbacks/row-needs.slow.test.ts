// Virtual time.
import { get } from 'node:https'
import { freeAddress } from '@quorate/base/testing'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { openStore } from '@quorate/store'
import { type Any, fail, hang, record } from '../../../base/test/support/recorder.ts'
import { openMonitor } from '../../src/index.ts'
import { common, definition } from '../notes.ts'

t.test(
  "a store's rowNeeds is called once for a page of rows, which its exception or promise fails",
  async (t) => {
    const authority = await makeAuthority()
    const credentials = await authority.issue({ name: 'node' })
    const ann = await authority.issue({ name: 'ann' })
    let answer = (): Any => []
    const rowNeeds = record(() => answer())
    await using monitor = await openMonitor({ port: 0, tls: { credentials } })
    await using _ = await openStore(definition, {
      ...common,
      path: t.testdir(),
      monitor,
      authorization: { isAllowed: () => true, commandNeeds: () => [], rowNeeds },
      clientListeners: [{ listen: await freeAddress(), authentication: { identify: () => 'User:ann' } }],
    })
    const login = { ca: authority.certificate, cert: ann.certificate, key: ann.key, agent: false }
    const statusOfRows = () =>
      new Promise((resolve, reject) => {
        const url = `https://${monitor.address}/api/rows?table=notes`
        get(url, login, (response) => resolve(response.resume().statusCode)).on('error', reject)
      })
    t.equal(await statusOfRows(), 200)
    t.strictSame(rowNeeds.calls, [[{ principal: 'User:ann', table: 'notes', projection: undefined }]])
    for (answer of [fail, hang]) t.not(await statusOfRows(), 200)
  },
)
