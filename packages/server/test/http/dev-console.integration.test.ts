import { freeAddress } from '@quorate/base/testing'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import t from 'tap'
import { run, start } from '../cli/quorate.ts'
import { cellsOf, fitsEveryWidth, launchBrowser } from './browser.ts'
import { skipWithout } from './support.ts'

t.setTimeout(300_000)

async function startDev() {
  for (;;) {
    const http = await freeAddress()
    const dev = start(['dev', '--port', '0', '--http-port', http.split(':')[1]!])
    try {
      return {
        http,
        dev,
        bootstrap: (await dev.line((line) => line.startsWith('Kafka is ready'))).split(' ').at(-1)!,
      }
    } catch (error) {
      // The broker takes the next port, which another test may have.
      if (!String(error).includes('IN_USE')) throw error
    }
  }
}

t.test('the console of quorate dev', { skip: skipWithout('chromium'), timeout: 300_000 }, async (t) => {
  const { http, dev, bootstrap } = await startDev()
  t.teardown(() => dev.kill())
  const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING })
  const [admin, producer] = [
    kafka.admin(),
    kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner }),
  ]
  t.teardown(() => Promise.all([admin.disconnect(), producer.disconnect()]))
  await producer.connect()
  await admin.createTopics({ topics: ['payments', 'text'].map((topic) => ({ topic })) })
  await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 3 }] })
  await using browser = await launchBrowser()
  const page = await browser.newPage()
  page.setDefaultTimeout(15_000)
  const open = (path: string) => page.goto(`http://${http}/#/${path}`)
  const column = async (at: number) => (await cellsOf(page)).map((cells) => cells[at])
  const row = (hasText: RegExp | string) => page.locator('tbody tr', { hasText }).first()

  await t.test('the records are those that a read_committed consumer gets', async (t) => {
    const writer = kafka.producer({ transactionalId: 'pay', idempotent: true, maxInFlightRequests: 1 })
    t.teardown(() => writer.disconnect())
    await writer.connect()
    const begin = async (...values: string[]) => {
      const transaction = await writer.transaction()
      await transaction.send({ topic: 'payments', messages: values.map((value) => ({ value })) })
      return transaction
    }
    await (await begin('first', 'second')).commit()
    const undone = await begin('undone', 'undone')
    await open('records?topic=payments&partition=0')
    await row('second').waitFor()
    t.same(await column(0), ['1', '0'], 'while a transaction is open')
    t.match(
      await page.locator('main').textContent(),
      'The records from offset 3 on are shown when it has ended',
    )
    await undone.abort()
    await (await begin('third')).commit()
    await row('third').waitFor()
    t.same(await column(0), ['6', '1', '0'])

    const long = await begin('undone')
    for (let n = 0; n < 100; n++) await long.send({ topic: 'payments', messages: [{ value: 'undone' }] })
    await long.abort()
    await page.getByText('These offsets have no committed records.').waitFor()
    await page.getByRole('link', { name: 'Older records' }).click()
    await row('third').waitFor()
    t.same(await column(0), ['6', '1', '0'], 'behind a page of aborted batches')
  })

  await t.test('a lag includes the partitions without a commit', async (t) => {
    const send = (partition: number, length: number) =>
      producer.send({
        topic: 'orders',
        messages: Array.from({ length }, () => ({ partition, value: 'order' })),
      })
    await Promise.all([send(0, 2), send(1, 2)])
    const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
    t.teardown(() => consumer.disconnect())
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({ autoCommit: false, eachMessage: async () => undefined })
    await consumer.commitOffsets([0, 1].map((partition) => ({ topic: 'orders', partition, offset: '2' })))
    const groups = async (...args: string[]) =>
      (await run(['groups', ...args, '--bootstrap', bootstrap])).stdout
    await open('groups')
    await row('Stable').waitFor()
    t.same(await column(6), ['0'], 'an empty partition adds nothing')
    await send(2, 500)
    await row('0 to 500').waitFor()
    t.match(await groups('list'), /^billing +Stable +1 +3 +0 to 500 /m)
    await consumer.disconnect()
    await row('Empty').waitFor()
    t.same(await column(6), ['0 to 500'], 'without members')
    t.match(JSON.parse(await groups('describe', '--json')), [
      { lag: 0, maxLag: 500, partitions: [{}, {}, { committedOffset: null, lag: null, maxLag: 500 }] },
    ])
    await page.getByRole('link', { name: 'billing' }).click()
    await row('orders-2').waitFor()
    t.same(await column(4), ['0', '0', '0 to 500'])
    await fitsEveryWidth(t, page, 'lag-range')
  })

  await t.test('no text can reorder a page', async (t) => {
    const text = 'pay \u202E05 \u200F\u061C EUR'
    await producer.send({ topic: 'text', messages: [{ key: text, value: text, headers: { [text]: text } }] })
    await admin.setOffsets({ groupId: text, topic: 'text', partitions: [{ partition: 0, offset: '0' }] })
    for (const path of [
      'records?topic=text&partition=0',
      'groups',
      `group?group=${encodeURIComponent(text)}`,
    ]) {
      await open(path)
      await row(/EUR|text-0/).waitFor()
      const shown = await page.locator('main').textContent()
      t.match(shown, 'pay \\u202e05 \\u200f\\u061c EUR', path)
      t.notMatch(shown, /\p{Bidi_Control}/u, path)
    }
  })

  await t.test('the commands reach the printed address, and those that the page lists', async (t) => {
    await open('cluster')
    await row('broker').waitFor()
    const addresses = await column(4)
    if (!t.match(addresses, [/^127\.0\.0\.1:\d+$/, /^127\.0\.0\.1:\d+$/])) return
    for (const [at, address] of [bootstrap, ...addresses].entries())
      t.match(await run(['topics', 'create', `new-${at}`, '--bootstrap', address!]), {
        code: 0,
        stdout: /^created new-/,
      })
    t.same((await admin.listTopics()).filter((name) => name.startsWith('new-')).toSorted(), [
      'new-0',
      'new-1',
      'new-2',
    ])
  })

  await t.test('the metadata log fits a narrow window', async (t) => {
    await open('log')
    await row('TopicRecord').waitFor()
    await fitsEveryWidth(t, page, 'dev-log')
  })

  await t.test('a comparison keeps the focus, and is not shown under other offsets', async (t) => {
    await open('diff?from=1&to=8')
    await page.getByText('Changed rows').waitFor()
    dev.child.kill('SIGSTOP')
    t.teardown(() => void dev.child.kill('SIGCONT'))
    await page.getByLabel('To offset').fill('9')
    await page.keyboard.press('Enter')
    await page.locator('table').waitFor({ state: 'detached' })
    t.equal(await page.evaluate('document.activeElement.name'), 'to')
  })
})
