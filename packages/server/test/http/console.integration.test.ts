import { eventually } from '@quorate/testkit'
import t from 'tap'
import { fitsEveryWidth, launchBrowser } from './browser.ts'
import { everything, password, securedCluster } from './secured-cluster.ts'
import { skipWithout } from './support.ts'

const skip = skipWithout('chromium')
const markup = '<img src=x onerror=alert(1)><b id=injected>'

t.test('Chromium shows every page of a live cluster', { skip }, async (t) => {
  const layout = { 1: 'process', 2: ['controller'], 3: ['controller', 'broker'], 4: ['broker'] } as const
  await using cluster = await securedCluster(t.testdir({}), layout)
  await using browser = await launchBrowser()
  const { store, kafka } = cluster
  const createTopics = (names: readonly string[], numPartitions: number) =>
    store.execute.createTopics({
      topics: names.map((name) => ({ name, numPartitions, replicationFactor: 2 })),
    })
  await createTopics(
    Array.from({ length: 55 }, (_, n) => `sensor-${100 + n}`),
    1,
  )
  await createTopics(['orders', '__consumer_offsets'], 3)
  await cluster.addUser('none')
  await cluster.addUser(markup, ...everything)
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: markup, maxWaitTimeInMs: 100 })]
  await using _ = {
    [Symbol.asyncDispose]: async () =>
      void (await Promise.all([producer.disconnect(), consumer.disconnect()])),
  }
  const send = (value: Buffer | string | null) =>
    producer.send({
      topic: 'orders',
      messages: [{ partition: 0, key: markup, value, headers: { [markup]: markup } }],
    })
  await producer.connect()
  for (const value of [markup, Buffer.from([0, 255]), null]) await send(value)
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ autoCommit: false, eachMessage: async () => undefined })
  await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: '1' }])

  const faults: string[] = []
  const openAs = async (username: string) => {
    const context = await browser.newContext({
      ignoreHTTPSErrors: true,
      httpCredentials: { username, password },
      viewport: { width: 1_200, height: 760 },
    })
    const opened = await context.newPage()
    opened.on('pageerror', (error) => faults.push(error.message))
    // Chromium reports violations of the content security policy here.
    opened.on('console', (message) => message.type() === 'error' && faults.push(message.text()))
    opened.on('request', (sent) => sent.url().startsWith(cluster.urlOf(2)) || faults.push(sent.url()))
    await opened.goto(cluster.urlOf(2))
    return opened
  }
  const page = await openAs(markup)
  let loads = 0
  page.on('load', () => (loads += 1))
  const { keyboard } = page
  const row = (text: RegExp | string) => page.locator('tbody tr', { hasText: text }).first()
  const shows = async (name: string, ...rows: readonly (RegExp | string)[]) => {
    for (const text of rows) await row(text).waitFor()
    t.equal(await page.locator('#injected, main img').count(), 0, `${name}: markup stays text`)
    await fitsEveryWidth(t, page, name)
  }

  await page.getByText('No problems.').waitFor()
  await page.getByRole('banner').getByText(`User:${markup}`).waitFor()
  await shows('cluster', /^1upcontroller/, /^3upcontroller, broker/, /^4upbrokerobserver/)
  await store.execute.alterBrokerDrain({ brokerId: 4, drained: true })
  await shows('drain', /^4up drainbroker/)
  await page.getByText('BalancerOff').waitFor()
  await store.execute.alterBrokerDrain({ brokerId: 4, drained: false })

  await keyboard.press('2')
  await shows('topics', /^ordershealthy32/)
  await page.getByRole('link', { name: 'Next page' }).click()
  await row('sensor-154').waitFor()
  t.equal(await page.locator('tbody tr').count(), 7)
  await keyboard.press('/')
  // One input event, because the results for a prefix also include this topic.
  await keyboard.insertText(' RDER')
  await row('orders').waitFor()
  t.equal(await page.locator('tbody tr').count(), 1)
  for (const key of ['Escape', 'j', 'Enter']) await keyboard.press(key)
  await shows('partitions', 'Partition 2')
  for (const key of ['j', 'j', 'k', 'Enter']) await keyboard.press(key)
  await shows('records', `${markup}${markup}${markup}=${markup}`, 'hex 00 ff', 'null')
  await send('arrived later')
  await row('arrived later').waitFor()

  await keyboard.press('3')
  await shows('groups', `${markup}Stableclassicorders1`)
  for (const key of ['j', 'Enter']) await keyboard.press(key)
  await shows('group', /^orders-0kafkajs-.*143$/)

  await keyboard.press('4')
  await row(`principal=User:${markup}`).waitFor()
  const before = store.offset
  // The topic comes last, so that a page that shows it also includes the changed credential.
  await cluster.addUser('none')
  await createTopics(['invoices'], 2)
  await shows('log', /TopicRecord.*name=invoices/, /CredentialRecord.*name=none.*salt=\(hidden\)/)
  await page.getByRole('link', { name: 'Compare images' }).click()
  await row(markup).waitFor()
  await page.getByLabel('From offset').fill(String(before))
  await keyboard.press('Enter')
  await shows(
    'diff',
    /^changedcredentials.*storedKey=\(hidden\) → \(hidden\)/,
    /^addedpartitionsinvoices \/ 1/,
  )

  const background = () => page.evaluate('getComputedStyle(document.body).backgroundColor')
  const light = await background()
  await page.getByRole('button', { name: 'Dark theme' }).press('Enter')
  await page.getByRole('button', { name: 'Light theme' }).waitFor()
  t.not(await background(), light)

  await keyboard.press('1')
  // On a busy machine, node 1 can lose the leadership again before the page shows it.
  await eventually('the page shows that node 1 leads', async () => {
    await store.members.transferLeadership(1)
    return row(/^1upcontrollerleader/).isVisible()
  })
  await cluster.killProcess()
  await page.getByText('Controller 1 is unreachable.').waitFor()
  await shows('killed-controller', /^1unreachable/, /^[23]up.*leader/)
  t.not(await page.locator('.chart path[d*=L]').count(), 0, 'the lag is charted')
  t.equal(loads, 0, 'the page was never reloaded')

  const stranger = await openAs('none')
  for (const [key, text] of [
    ['1', 'User:none needs the Describe permission on the cluster.'],
    ['2', 'There are no topics that you may describe.'],
    ['4', 'User:none needs the Describe permission on the cluster.'],
    ['3', 'There are no groups that you may describe.'],
  ] as const) {
    await stranger.keyboard.press(key)
    await stranger.getByText(text).waitFor()
    t.equal(await stranger.locator('tbody tr, dd').count(), 0, text)
  }
  t.same(faults, [])

  await Promise.all([producer.disconnect(), consumer.disconnect()])
  await cluster.nodes.get(2)!.close()
  await page.getByText('Disconnected').waitFor()
})
