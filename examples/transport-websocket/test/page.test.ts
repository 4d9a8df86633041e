import { openStore } from '@quorate/store'
import t from 'tap'
import { freeAddresses } from '../../../packages/server/test/transports/six-nodes.ts'
import { definition } from '../src/definition.ts'
import { servePage } from '../src/serve-page.ts'
import { webSocketTransport } from '../src/web-socket-transport.ts'
import { launchChromium, skip } from './chromium.ts'

t.test('a browser folds the same image as the nodes, also when their leader is gone', { skip }, async (t) => {
  const [path, peers, transport] = [t.testdir(), await freeAddresses(3), webSocketTransport({ token: 'abc' })]
  const nodes = await Promise.all(
    [1, 2, 3].map((id) =>
      openStore(definition, { path: `${path}/${id}`, id, peers, transport, commandTimeoutMs: 30_000 }),
    ),
  )
  t.teardown(() => Promise.all(nodes.map((node) => node.close())))
  await nodes[0]!.execute.greet({ name: 'early', text: 'before the page was there' })
  await Promise.all(nodes.map((node) => node.barrier().then(() => node.snapshot())))

  await using server = await servePage(peers)
  await using browser = await launchChromium()
  const page = await browser.newPage()
  page.on('pageerror', (error) => t.error(error))
  await page.goto(`${server.url}/#abc`)
  t.equal(await page.getByText('offset 1').textContent(), 'offset 1\nearly: before the page was there')

  const leader = (await nodes[0]!.members.list()).find(({ isLeader }) => isLeader)!.id
  await nodes[leader - 1]!.close()
  const other = nodes[leader % 3]!
  await other.execute.greet({ name: 'late', text: 'grüezi' })
  await other.execute.greet({ name: 'early', text: 'changed' })
  t.equal(await page.getByText('offset 3').textContent(), 'offset 3\nearly: changed\nlate: grüezi')
})
