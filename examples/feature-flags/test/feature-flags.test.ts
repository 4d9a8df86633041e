// Virtual time.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { openStore } from '@quorate/store'
import t from 'tap'
import { definition } from '../src/flags.ts'
import { httpApi } from '../src/http-api.ts'

t.test('flags are set, raised and removed over HTTP, and whoever watches is told', async (t) => {
  await using store = await openStore(definition, { path: t.testdir() + '/flags' })
  const server = createServer(httpApi(store)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const call = async (method: string, path: string, body?: object): Promise<[number, unknown]> => {
    const response = await fetch(url + path, { method, ...(body && { body: JSON.stringify(body) }) })
    const text = await response.text()
    return [response.status, response.ok ? JSON.parse(text) : text]
  }

  t.same(await call('PUT', '/flags/dark%20mode', { percent: 10 }), [200, null])
  const events = (await fetch(`${url}/events`)).body!.pipeThrough(new TextDecoderStream()).getReader()
  t.match(
    (await events.read()).value,
    'id: 1\ndata: {"reset":true,"flags":[{"name":"dark mode","percent":10}]}',
  )

  t.same(await call('POST', '/flags/dark%20mode/raise', { by: 15 }), [200, 25])
  t.match(
    (await events.read()).value,
    'id: 2\ndata: {"reset":false,"flags":[{"name":"dark mode","percent":25}]}',
  )
  const resumed = (await fetch(`${url}/events`, { headers: { 'last-event-id': '1' } })).body!
  t.match(
    Buffer.from((await resumed.getReader().read()).value ?? '').toString(),
    'id: 2\ndata: {"reset":false',
  )

  t.same(await call('GET', '/flags'), [200, [{ name: 'dark mode', percent: 25 }]])
  t.match(await call('PUT', '/flags/dark', { percent: 101 }), [400, /percent/])
  t.match(await call('POST', '/flags/none/raise', { by: 1 }), [404, /unknown/])
  t.match(await call('GET', '/nothing'), [404, /not-found/])
  t.same(await call('DELETE', '/flags/dark%20mode'), [200, null])
  t.match((await events.read()).value, '"percent":null')
  server.closeAllConnections()
  server.close()
})
