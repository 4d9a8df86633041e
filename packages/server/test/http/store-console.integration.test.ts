import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { openMonitor } from '@quorate/monitor'
import { command, event, openStore, table } from '@quorate/store'
import t from 'tap'
import { z } from 'zod'
import { run } from '../cli/quorate.ts'
import { cellsOf, fitsEveryWidth, launchBrowser } from './browser.ts'
import { skipWithout } from './support.ts'

t.setTimeout(400_000)

const notes = table(1, { name: z.string(), text: z.string() }, { key: 'name' })
const Noted = event(2, { name: z.string() }, { tags: ({ name }) => [name.slice(0, 100)], tagsVersion: 1 })
const definition = {
  notes,
  Noted,
  note: command({ notes, Noted }, { name: z.string() }, (tx, { name }) => {
    tx.notes.set({ name, text: 'a note' })
    tx.Noted({ name })
  }),
}
const unusual = ['say "hi"', 'a\\b\u202E', 'z'.repeat(264)]
const fail = () => Promise.reject(new Error('no'))

t.test(
  'the console of a store on three nodes',
  { skip: skipWithout('chromium'), timeout: 400_000 },
  async (t) => {
    const directory = t.testdir()
    const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
    await using monitor = await openMonitor({ port: 0 })
    await using nodes = new AsyncDisposableStack()
    const [store, second, third] = await Promise.all(
      [1, 2, 3].map(async (id) =>
        nodes.use(
          await openStore(definition, {
            id,
            peers,
            path: join(directory, String(id)),
            history: 'permanent',
            logger: silentLogger,
            ...(id === 1 && { monitor }),
          }),
        ),
      ),
    )
    const names = [...unusual, ...Array.from({ length: 120 }, (_, n) => `note ${100 + n}`)]
    await Promise.all(names.map((name) => store!.execute.note({ name })))
    await store!.consume('Mail', { tags: ['note 100'] }, fail, { retries: 0, onFailure: 'pause' })
    await store!.consume('audit', { tags: ['note 101'] }, fail, { retries: 0, onFailure: 'park' })

    await using browser = await launchBrowser()
    const page = await browser.newPage({ viewport: { width: 1_280, height: 600 } })
    page.setDefaultTimeout(15_000)
    const open = async (path: string, text: RegExp | string) => {
      await page.goto(`http://${monitor.address}/#/${path}`)
      await row(text).waitFor()
    }
    const row = (hasText: RegExp | string) => page.locator('tbody tr', { hasText }).first()
    const firstColumn = async () => (await cellsOf(page)).map(([cell]) => cell!)
    const commandOf = async (title: string) =>
      (await page.locator(`.actions bdi:has-text("${title}") + code`).first().textContent())!
    const wordsOf = async (title: string) =>
      execFileSync('bash', ['-c', `quorate() { printf '%s\\0' "$@"; }; ${await commandOf(title)}`], {
        encoding: 'utf8',
      })
        .split('\0')
        .slice(0, -1)
    const printedRows = async () =>
      JSON.parse((await run([...(await wordsOf('Print these rows')), '--json'])).stdout).rows.map(
        ({ name }: { name: string }) => JSON.stringify(name),
      )
    const printedEvents = async () =>
      (await run(await wordsOf('Print these events'))).stdout
        .trim()
        .split('\n')
        .map((line) => line.split(' ')[0])
    const link = (name: string) => page.getByRole('link', { name, exact: true })

    await t.test('the command of a later page prints that page', async (t) => {
      await open('rows?table=notes', 'note 100')
      await link('Next page').click()
      await row('note 160').waitFor()
      t.same(await printedRows(), await firstColumn())
      await open('events', 'note 219')
      await link('Older events').click()
      await row('note 160').waitFor()
      await store!.execute.note({ name: 'note 220' })
      t.same(await printedEvents(), (await firstColumn()).toReversed())
    })

    await t.test('a search finds a key as it is shown, and as it was written', async (t) => {
      const shown = [String.raw`"say \"hi\""`, String.raw`"a\\b\u202e"`, `"${unusual[2]}"`]
      for (const [at, text] of [...shown, ...unusual].entries()) {
        await open('rows?table=notes', 'note 100')
        await page.getByRole('searchbox').focus()
        await page.keyboard.insertText(text)
        await row('note 100').waitFor({ state: 'detached' })
        t.same(await firstColumn(), [shown[at % shown.length]], text.slice(0, 20))
      }
      await page.getByRole('searchbox').fill('note')
      await page.getByText('The search needs the whole field').waitFor()
      await page.getByRole('searchbox').fill('語'.repeat(1_000))
      await page.getByText('too long for the console').waitFor()
    })

    await t.test('a new page starts at the top, and the fields follow the address', async (t) => {
      await open('rows?table=notes', 'note 100')
      await link('Next page').click()
      await row('note 160').waitFor()
      t.equal(await page.evaluate('scrollY'), 0)
      await page.getByRole('searchbox').fill('note 101')
      await row('note 101').waitFor()
      await page.goBack()
      await row('note 100').waitFor()
      t.equal(await page.getByRole('searchbox').inputValue(), '')
      await open('events', 'note 219')
      await page.getByLabel('Tag').fill('note 102')
      await page.keyboard.press('Enter')
      await row('note 102').waitFor()
      t.equal(await page.evaluate('document.activeElement.name'), 'tag')
      await open('consumers', 'audit')
      await page.getByRole('searchbox').fill('mAIL')
      await row('audit').waitFor({ state: 'detached' })
      t.same(await firstColumn(), ['Mail'])
    })

    await t.test('the command that discards names the parked events', async (t) => {
      await open('consumers', 'audit')
      const { parked } = (await store!.consumers.list()).find(({ name }) => name === 'audit')!
      t.match(await commandOf('Discard 1 parked'), ` --offset ${parked[0]} `)
    })

    await t.test('every page fits a narrow window', async (t) => {
      const pages = {
        overview: 'leader',
        tables: 'memory',
        'rows?table=notes': 'note 100',
        events: 'note 219',
        consumers: 'paused',
      }
      for (const [path, text] of Object.entries(pages)) {
        await open(path, text)
        await fitsEveryWidth(t, page, `store-${path.split('?')[0]}`)
      }
    })

    await t.test('removing a voter is offered only once its absence is a problem', async (t) => {
      await open('overview', 'leader')
      await third!.close()
      await row('no response').waitFor()
      const text = () => page.locator('main').textContent()
      const early = (await text())!
      t.equal(early.includes('Remove voter 3'), early.includes('STORE_VOTER_AWAY'))
      await page.getByText('Remove voter 3').waitFor({ timeout: 60_000 })
      t.match(await text(), 'STORE_VOTER_AWAY')
    })

    await t.test(
      'without a majority, the commands print what the pages show, or name that cause',
      async (t) => {
        await second!.close()
        await open('overview', 'no response')
        await page.getByText('store recover').waitFor({ timeout: 60_000 })
        await fitsEveryWidth(t, page, 'store-no-majority')
        const { stderr } = await run(['store', 'rows', 'notes', '--bootstrap', peers[1]])
        t.match(stderr, /STORE_NO_LEADER: .*the store has no leader: .*voter [23]/)
        t.notMatch(stderr, 'skip the event')
        await open('rows?table=notes&search=note+100', 'note 100')
        t.same(await printedRows(), ['"note 100"'])
        await open('events', 'note 219')
        t.same(await printedEvents(), (await firstColumn()).toReversed())
      },
    )

    await t.test('a scrolled page shows that it is out of date', async (t) => {
      await open('rows?table=notes', 'note 101')
      await page.evaluate('scrollTo(0, 1_000)')
      await monitor.close()
      const notice = page.getByText('The page is out of date')
      await notice.waitFor()
      await page.locator('main[aria-busy=true]').waitFor()
      t.ok((await page.evaluate<number>('scrollY')) > 500)
      t.ok((await notice.boundingBox())!.y >= 0, 'the notice is on the screen')
    })
  },
)
