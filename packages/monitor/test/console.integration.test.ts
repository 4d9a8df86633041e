import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { openStore } from '@quorate/store'
import { chromium } from 'playwright-core'
import t from 'tap'
import { openMonitor } from '../src/index.ts'
import { common, copies, definition } from './notes.ts'

const timeout = 300_000
t.setTimeout(timeout)

const executablePath = (process.env['PATH'] ?? '')
  .split(delimiter)
  .map((folder) => join(folder, 'chromium'))
  .find((file) => existsSync(file))
const skip =
  executablePath === undefined &&
  process.env['QUORATE_REQUIRE_PROGRAMS'] !== '1' &&
  'chromium is not installed'
const markup = '<img src=x onerror=alert(1)><b id=injected>'
/** Set CONSOLE_SCREENSHOTS to a directory to get an image of every page. */
const screenshots = process.env['CONSOLE_SCREENSHOTS']

t.test('Chromium shows every page of a store with a million events', { skip, timeout }, async (t) => {
  await using monitor = await openMonitor({ port: 0 })
  const listen = await freeAddress()
  await using store = await openStore(definition, {
    ...common,
    path: t.testdir(),
    monitor,
    clientListeners: [{ listen }],
  })
  await store.execute.note({ name: markup, text: markup })
  for (let from = 0; from < 1_000_000; from += 5_000) await store.execute.tick({ from, count: 5_000 })
  await Promise.all(
    Array.from({ length: 60 }, (_, n) =>
      store.execute.note({ name: `note ${100 + n}`, text: 'x'.repeat(n ? 1 : 5_000) }),
    ),
  )
  await (await store.project(copies(markup))).reached(store.offset)
  await store.consume(markup, { tags: [markup] }, () => Promise.reject(new Error(markup)), {
    retries: 0,
    onFailure: 'pause',
  })

  await using browser = await chromium.launch({ executablePath: executablePath! })
  const context = await browser.newContext({
    viewport: { width: 1_200, height: 760 },
    permissions: ['clipboard-read', 'clipboard-write'],
  })
  const [page, url, faults] = [await context.newPage(), `http://${monitor.address}/`, [] as string[]]
  page.on('pageerror', (error) => faults.push(error.message))
  // Chromium reports violations of the content security policy here.
  page.on('console', (message) => message.type() === 'error' && faults.push(message.text()))
  page.on('request', (sent) => sent.url().startsWith(url) || faults.push(sent.url()))
  await page.goto(url)
  const { keyboard } = page
  const row = (text: RegExp | string) => page.locator('tbody tr', { hasText: text }).first()
  const link = (name: string) => page.getByRole('link', { name, exact: true }).first()
  const shows = async (name: string, ...rows: readonly (RegExp | string)[]) => {
    for (const text of rows) await row(text).waitFor()
    t.equal(await page.locator('#injected, main img').count(), 0, `${name}: markup stays text`)
    if (screenshots !== undefined) await page.screenshot({ path: join(screenshots, `store-${name}.png`) })
  }

  await shows('overview', /^1readyleader/, markup)

  await keyboard.press('2')
  await shows('tables', /^notes–name–memory61$/, `copied${markup}`)
  await link('notes').click()
  await shows('rows', `"${markup}""${markup}"`, /note 100.*x…$/)
  await link('Next page').click()
  await row('note 159').waitFor()
  t.equal(await page.locator('tbody tr').count(), 11)
  await keyboard.press('/')
  await keyboard.type('note 101')
  await row('note 101').waitFor()
  t.equal(await page.locator('tbody tr').count(), 1)
  await keyboard.press('Escape')

  await keyboard.press('3')
  await row('note 159').waitFor()
  await link('Older events').click()
  await shows('events', '{"n":999999}')
  await link('tick:999').click()
  await shows('events-by-tag', '{"n":999999}', '{"n":950999}')
  await store.execute.tick({ from: 1_000_999, count: 1 })
  await row('{"n":1000999}').waitFor()
  await page.getByLabel('Tag').fill(markup)
  await page.getByLabel('Type').fill('Noted')
  await keyboard.press('Enter')
  await shows('oldest-event', `Noted${markup}{"name":"${markup}"`)

  await link('Consumers').click()
  await shows('consumers', new RegExp(`paused.*${markup.replaceAll(/[()]/g, '\\$&')}offset`))
  await page.getByRole('button', { name: 'Copy: Resume' }).click()
  await page.getByText('Copied').waitFor()
  t.equal(
    await page.evaluate('navigator.clipboard.readText()'),
    `quorate store consumers resume '${markup}' --bootstrap ${listen}`,
  )

  await store.execute.note({ name: 'last', text: `fail ${markup}` })
  await keyboard.press('1')
  await page
    .getByRole('alert')
    .filter({ hasText: 'STORE_PROJECTION_FAILED' })
    .filter({ hasText: `fail ${markup}` })
    .waitFor()
  await shows('problems')
  t.same(faults, [])
})

t.test(
  'Chromium marks a stuck consumer, and does not let a name reorder a row',
  { skip, timeout },
  async (t) => {
    await using monitor = await openMonitor({ port: 0 })
    await using store = await openStore(definition, { ...common, path: t.testdir(), monitor })
    await store.execute.note({ name: 'a\u202Eb', text: '50' })
    await store.consume('mail', {}, () => Promise.reject(new Error('no')), { retries: 1_000, stallMs: 1_000 })
    await using browser = await chromium.launch({ executablePath: executablePath! })
    const page = await browser.newPage()
    await page.goto(`http://${monitor.address}/`)
    const row = page.locator('tbody tr')
    await page.getByRole('link', { name: 'Events' }).click()
    t.match(await row.filter({ hasText: 'Noted' }).textContent(), 'a\\u202eb{"name":"a\\u202eb","text":"50"}')
    await page.getByRole('link', { name: 'Consumers' }).click()
    t.equal(await row.filter({ hasText: 'UTC' }).locator('.badge').textContent(), 'stuck')
    t.notMatch(await page.locator('nav').first().textContent(), /\d/, 'no key hint reads as a count')
    t.equal(await page.getByRole('group', { name: 'Commands' }).count(), 0, 'no command can reach this store')
  },
)
