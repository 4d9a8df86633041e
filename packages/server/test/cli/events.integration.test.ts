import { freeAddress } from '@quorate/base/testing'
import { backupStore, command, event, exportEvents, importEvents, restoreStore, table } from '@quorate/store'
import { eventually } from '@quorate/testkit'
import { mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import t from 'tap'
import { z } from 'zod'
import { run, start } from './quorate.ts'
import { openStore } from '../../../store/test/support/patient.ts'

const totals = table(1, { user: z.string(), cents: z.int() }, { key: 'user' })
const fields = { user: z.string(), cents: z.int(), unit: z.enum(['EUR', 'USD']).default('EUR') }
const tags = ({ user }: { user: string }) => [`user:${user}`]
const Paid = event(2, fields, { tags }).changes({ totals }, (tx, { user, cents }) =>
  tx.totals.set({ user, cents }),
)
const Noted = event(3, { user: z.string(), at: z.date() }, { tags })
const app = { totals, Paid, Noted, pay: command({ Paid }, fields, (tx, input) => tx.Paid(input)) }
const hostile = 'eve\u001b[2J\n\u202e'
const lines = [
  { time: '2021-01-01', type: 'Paid', data: { user: 'ann', cents: 1 }, metadata: { by: 'bob' } },
  { time: '2022-01-01', type: 'Noted', data: { user: 'ann', at: '2020-01-01' } },
  { time: '2023-01-01', type: 'Paid', data: { user: hostile, cents: 3, unit: 'USD' } },
].map((line) => Buffer.from(`${JSON.stringify(line)}\n`))

const permanent = { history: 'permanent', commandTimeoutMs: 60_000 } as const

t.test('events are listed by tag, type and time, from a running store and from its directory', async (t) => {
  const [path, address] = [t.testdir(), await freeAddress()]
  await using store = await openStore(app, {
    id: 1,
    peers: { 1: address },
    path: `${path}/store`,
    ...permanent,
  })
  await importEvents(store, Readable.from(lines))
  await store.snapshot()
  await exportEvents(store, `${path}/export`)
  await backupStore(store, `${path}/backup`)
  await (await restoreStore(app, `${path}/backup`, { path: `${path}/restored` })).close()
  for (const place of [
    ['--bootstrap', address],
    ['--path', `${path}/store`],
    ['--path', `${path}/restored`],
  ]) {
    if (place[0] === '--path') await store.close()
    const events = (...args: string[]) => run(['events', ...place, ...args])
    const parsed = (text: string) =>
      text
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line))
    const offsets = async (...args: string[]) =>
      parsed((await events('--json', ...args)).stdout).map(({ offset }) => offset)
    t.strictSame(parsed((await events('--json')).stdout), parsed(readFileSync(`${path}/export`, 'utf8')))
    t.same(await offsets('--tag', 'user:ann', '--type', 'Paid'), [1])
    t.same(await offsets('--since', '2022-01-01', '--until', '2023-01-01'), [3])
    t.same(await offsets('--backwards', '--after', '1', '--limit', '1'), [5])
    const { stdout } = await events()
    t.match(
      stdout,
      '1  2021-01-01T00:00:00.000Z  Paid  ["user:ann"]  {"user":"ann","cents":1,"unit":"EUR"}  {"by":"bob"}\n',
    )
    t.same(
      [stdout.split('\n').length, stdout.includes('\u001b'), stdout.includes('\u202e')],
      [4, false, false],
    )
    t.match(await events('--type', 'Gone'), { code: 1, stderr: /STORE_QUERY_INVALID/ })
  }
  t.match(await run(['events']), { code: 2 })
  t.match(await run(['events', '--path', path, '--since', '03/04/2021']), { code: 2 })
})

t.test('a reader that closes the pipe leaves no copy of the events behind', async (t) => {
  const path = t.testdir()
  mkdirSync(`${path}/temporary`)
  await using store = await openStore(app, { path: `${path}/store`, ...permanent })
  await importEvents(store, Readable.from(Array.from({ length: 2_000 }, () => lines[0]!)))
  await store.close()
  const listing = start(['events', '--path', `${path}/store`], { env: { TMPDIR: `${path}/temporary` } })
  listing.child.stdout!.destroy()
  t.match(await listing.outcome, { code: 0 })
  t.same(readdirSync(`${path}/temporary`), [])
})

t.test('erased events are not listed from a directory, before or after their purge', async (t) => {
  const path = t.testdir()
  for (const purges of [false, true]) {
    await using store = await openStore(app, { path, ...permanent })
    if (purges) await store.purge()
    else {
      await importEvents(store, Readable.from(lines))
      await store.execute.pay({ user: 'bob', cents: 4 }, { erase: { tags: ['user:ann'] } })
    }
    await store.close()
    t.match(await run(['events', '--path', path]), { code: 0, stdout: /^5 .*\n7 .*\n$/ })
  }
})

t.test('following outlasts a restart with a newer definition', async (t) => {
  const address = await freeAddress()
  const options = { id: 1, peers: { 1: address }, path: t.testdir(), ...permanent }
  await using store = await openStore(app, options)
  await store.execute.pay({ user: 'ann', cents: 1 })
  const following = start(['events', '--follow', '--tag', 'user:ann', '--bootstrap', address])
  t.teardown(() => following.kill())
  await following.printed('"cents":1')
  await store.close()
  const Left = event(4, { user: z.string() }, { tags })
  await using newer = await openStore(
    { ...app, Left, leave: command({ Left }, {}, (tx) => tx.Left({ user: 'ann' })) },
    options,
  )
  await eventually('the node has announced its definition', () => newer.execute.leave().then(() => true))
  await following.printed('Left')
  following.child.kill('SIGINT')
  t.match(await following.outcome, { code: 0, stdout: /^1 .*\n2 .*\n$/, stderr: /^$/ })
})
