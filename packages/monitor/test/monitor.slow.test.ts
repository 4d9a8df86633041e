// Virtual time.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { get as secureGet } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { openStore, type StoreAuthorization } from '@quorate/store'
import { localOrdering } from '@quorate/store/internal'
import { until } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import { certificatePrincipals, scramCredential, scramMechanism } from '@quorate/transport'
import t from 'tap'
import { type Monitor, openMonitor } from '../src/index.ts'
import { action } from '../src/store/actions.ts'
import { common, copies, definition } from './notes.ts'

async function get({ address }: Monitor, path: string) {
  const response = await fetch(`http://${address.replace('0.0.0.0', '127.0.0.1')}${path}`)
  return { status: response.status, body: await response.text() }
}
const probes = async (monitor: Monitor) => [
  (await get(monitor, '/livez')).status,
  (await get(monitor, '/readyz')).status,
]

t.test('the probes follow a store from before it opens until another takes its place', async (t) => {
  const path = t.testdir()
  await using monitor = await openMonitor({ port: 0 })
  t.same([await probes(monitor), (await get(monitor, '/metrics')).status], [[200, 503], 503])
  for (const _ of [1, 2]) {
    const store = await openStore(definition, { ...common, path: join(path, 'one'), monitor })
    await until(async () => (await probes(monitor))[1] === 200)
    await t.rejects(openStore(definition, { ...common, path: join(path, 'other'), monitor }), {
      message: /serves another store/,
    })
    monitor.drain()
    t.same([await probes(monitor), (await get(monitor, '/metrics')).status], [[200, 503], 200])
    t.match(
      await store.status(),
      { ready: false, members: [{ ready: false }] },
      'the gate of a deployment sees the drain',
    )
    await store.close()
    t.same([await probes(monitor), (await get(monitor, '/api/overview')).status], [[200, 503], 503])
  }
  await t.rejects(openMonitor({ port: Number(monitor.address.split(':')[1]) }), {
    code: 'TRANSPORT_ADDRESS_IN_USE',
  })
  await t.rejects(openMonitor({ port: 0, hots: 'a' } as never), TypeError)
  await t.rejects(openStore(definition, { path, monitor: {} as never }), {
    message: /must come from openMonitor/,
  })
})

t.test('a store that has failed is not live, and says why', async (t) => {
  await using monitor = await openMonitor({ port: 0 })
  const failed = Promise.withResolvers<Error>()
  await using memory = await openMemoryLog()
  const log = Object.defineProperty(localOrdering({ log: memory }), 'failed', { value: failed.promise })
  await using store = await openStore(definition, { logger: silentLogger, log, monitor })
  failed.resolve(new Error('the disk is gone'))
  await store.failed
  t.same(await probes(monitor), [503, 503])
  t.match((await get(monitor, '/metrics')).body, 'quorate_store_problem{code="STORE_FAILED"} 1')
  t.match((await get(monitor, '/api/overview')).body, 'the disk is gone')
})

t.test(
  'metrics are by command, consumer and projection, and a failed one leaves the node ready',
  async (t) => {
    await using monitor = await openMonitor({ port: 0 })
    const own = new Set<string>()
    const metrics = { set: (name: string) => own.add(name), add() {}, record() {} }
    await using store = await openStore(definition, { ...common, path: t.testdir(), monitor, metrics })
    const view = await store.project(copies('a "b"'))
    await store.execute.note({ name: 'a', text: 'fail' })
    await store.attempt.note({ name: '', text: '' })
    await store.consume('mail', {}, () => Promise.reject(new Error('no')), { retries: 0, onFailure: 'park' })
    await store.consumers.reached('mail', store.offset)
    await view.failed
    const { body } = await get(monitor, '/metrics')
    for (const line of [
      'quorate_command_duration_ms_count{command="note",outcome="accepted"} 1',
      'quorate_command_duration_ms_count{command="note",outcome="refused"} 1',
      'quorate_consumer_handler_duration_ms_count{consumer="mail",outcome="failed"} 1',
      'quorate_consumer_parked_events{consumer="mail"} 1',
      'quorate_projection_lag_offsets{projection="a \\"b\\""} ',
      'quorate_store_problem{code="STORE_PROJECTION_FAILED"} 1',
      'quorate_store_root_problem{code="STORE_PROJECTION_FAILED"} 1',
      'quorate_store_is_leader 1',
    ])
      t.match(body, `\n${line}`)
    t.notMatch(body, /^quorate_(archive|raft_current)/m, 'a value that is unknown is absent')
    t.same([await probes(monitor), own.has('store_offset')], [[200, 200], true])
    const reference =
      readFileSync(new URL('../../../docs/reference/metrics.md', import.meta.url), 'utf8') +
      readFileSync(new URL('../../../docs/reference/observing.md', import.meta.url), 'utf8')
    const names = Array.from(body.matchAll(/^# TYPE (?:quorate_)?(\w+?)(?:_total)? /gm), ([, name]) => name!)
    t.same(
      names.filter((name) => !reference.includes(name) && !/^(?:raft|process)_/.test(name)),
      [],
    )
    await store.consumers.remove('mail')
  },
)

t.test('without a login, only a listener on loopback shows rows, events and messages', async (t) => {
  for (const [host, isShown] of [
    ['127.0.0.1', true],
    ['0.0.0.0', false],
  ] as const) {
    await using monitor = await openMonitor({ host, port: 0 })
    await using store = await openStore(definition, { ...common, path: t.testdir(), monitor })
    await store.execute.note({ name: 'secret', text: 'fail secret' })
    await (
      await store.project(copies('copies'))
    ).failed
    await store.consume('mail', { tags: ['secret'] }, () => Promise.reject(new Error('secret')), {
      retries: 0,
      onFailure: 'park',
    })
    await store.consumers.reached('mail', store.offset)
    for (const path of ['rows?table=notes', 'events', 'overview', 'consumers']) {
      const { status, body } = await get(monitor, `/api/${path}`)
      t.same(
        [status, body.includes('secret')],
        [isShown || /overview|consumers/.test(path) ? 200 : 403, isShown],
        `${host} ${path}`,
      )
    }
    for (const [path, status] of [
      ['rows?table=none', 404],
      ['rows?table=notes&after=[', 400],
      ['events?type=None', 400],
      ['events?until=1798227730000000', 200],
    ] as const)
      if (isShown) t.equal((await get(monitor, `/api/${path}`)).status, status, path)
  }
})

t.test("the store's logins and rights apply", async (t) => {
  const authority = await makeAuthority()
  const [credentials, ann, credential] = await Promise.all([
    authority.issue({ name: 'node' }),
    authority.issue({ name: 'ann', subject: { CN: 'ann' } }),
    scramCredential('SCRAM-SHA-256', 'pass:word'),
  ])
  const mechanisms = [
    scramMechanism({
      mechanism: 'SCRAM-SHA-256',
      credentialOf: (user) => (user === 'bob' ? credential : undefined),
    }),
  ]
  const read = (resourceName: string) => [{ operation: 'read', resourceType: 'data', resourceName }]
  const authorization: StoreAuthorization = {
    isAllowed: ({ principal, operation }) => operation === 'describe' || principal === 'User:CN=ann',
    commandNeeds: () => [],
    eventNeeds: ({ filters }) => (filters.every(({ tags }) => tags.includes('public')) ? [] : undefined),
    rowNeeds: ({ table, projection }) => (projection === undefined ? read(table) : undefined),
  }
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: ({ code = '' }: { code?: string }) => void warnings.push(code) }
  const clientListeners = [
    { listen: await freeAddress(), authentication: { mechanisms, identify: certificatePrincipals() } },
  ]
  const options = { ...common, path: t.testdir(), logger, authorization, clientListeners }
  {
    await using monitor = await openMonitor({ port: 0 })
    await using store = await openStore(definition, { ...options, monitor })
    for (const name of ['secret', 'public']) await store.execute.note({ name, text: '' })
    t.same(
      [(await get(monitor, '/api/rows?table=notes')).status, warnings.includes('STORE_MONITOR_LOCKED')],
      [401, true],
      'loopback is no login',
    )
  }
  await using monitor = await openMonitor({ port: 0, tls: { credentials } })
  await using store = await openStore(definition, { ...options, monitor })
  await (await store.project(copies('copies'))).reached(store.offset)
  await store.consume('mail', {}, () => Promise.reject(new Error('secret')), {
    retries: 0,
    onFailure: 'park',
  })
  await store.consumers.reached('mail', store.offset)
  const ask = (path: string, login: object) =>
    new Promise((resolve, reject) => {
      secureGet(
        `https://${monitor.address}${path}`,
        { ca: authority.certificate, agent: false, ...login },
        (response) => {
          text(response).then(
            (body) => resolve(`${response.statusCode}${body.includes('secret') ? ' secret' : ''}`),
            reject,
          )
        },
      ).on('error', reject)
    })
  const logins = [
    {},
    { auth: 'bob:wrong' },
    { auth: 'bob:pass:word' },
    { cert: ann.certificate, key: ann.key },
  ]
  for (const [path, ...expected] of [
    ['/metrics', '401', '401', '200', '200'],
    ['/api/rows?table=notes', '401', '401', '403', '200 secret'],
    ['/api/rows?table=copied&projection=copies', '401', '401', '403', '403'],
    ['/api/events', '401', '401', '403', '403'],
    ['/api/events?tag=public', '401', '401', '200', '200'],
    ['/api/consumers', '401', '401', '200', '200 secret'],
  ]) {
    const found = []
    for (const login of logins) found.push(await ask(path!, login))
    t.same(found, expected, path!)
  }
})

t.test(
  'a command to copy passes any name through a shell as one operand',
  { skip: process.platform === 'win32' },
  async (t) => {
    for (const name of ['it\'s $(echo x) `a` \\ "b"\n*', '--help', 'plain']) {
      const { command } = action('', 'store rows', { key: [name] }, name)
      const words = execFileSync('bash', ['-c', `quorate() { printf '%s\\0' "$@"; }; ${command}`], {
        encoding: 'utf8',
      })
        .split('\0')
        .slice(2, -1)
      t.same(words, name.startsWith('-') ? [`--key=${name}`, '--', name] : [name, '--key', name])
    }
  },
)

t.test('the metrics of the scrub reach the monitor', async (t) => {
  await using monitor = await openMonitor({ port: 0 })
  await using _ = await openStore(definition, { ...common, path: t.testdir(), monitor })
  const scrubbed = async () =>
    /^quorate_store_scrubbed_bytes\S* (\d+)/m.exec((await get(monitor, '/metrics')).body)?.[1]
  await t.resolves(until(async () => Number(await scrubbed()) > 0))
})
