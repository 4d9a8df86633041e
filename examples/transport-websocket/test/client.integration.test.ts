import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { command, event, openStore, table } from '@quorate/store'
import { guideProject } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { freeAddresses } from '../../../packages/server/test/transports/six-nodes.ts'
import { bundlePackage } from '../../../test/support/bundled-package.ts'
import { bundleForBrowser } from '../src/bundle-for-browser.ts'
import { webSocketTransport } from '../src/web-socket-transport.ts'
import { launchChromium, skip } from './chromium.ts'
import { readFileSync } from 'node:fs'

function define() {
  const notes = table(1, { text: z.string() }, { key: 'text' })
  const Noted = event(2, { text: z.string() }, { tags: ({ text }) => [text] })
  const note = command({ notes, Noted }, notes.fields, (tx, row) => {
    tx.notes.set(row)
    tx.Noted(row)
  })
  return { notes, Noted, note, count: command({ notes }, {}, (tx) => [...tx.notes].length) }
}

const transport = readFileSync(join(import.meta.dirname, '../src/browser/browser-transport.ts'), 'utf8')
const page = (address: string) => `
  import { command, connectStore, event, table } from 'quorate/store'
  import { z } from 'zod'
  ${transport.replace('@quorate/', 'quorate/')}
  const client = connectStore((${String(define)})(), { peers: ['${address}'], transport: browserTransport('abc') })
  const seen = []
  await client.execute.note({ text: 'grüezi' })
  await client.execute.note({ text: 'once' }, { idempotencyKey: 'key' })
  await client.execute.note({ text: 'once' }, { idempotencyKey: 'key' })
  seen.push(await client.read.count({}))
  for await (const { data } of client.events({ tags: ['once'] })) seen.push(data.text)
  for await (const { data } of client.subscribe({ tags: ['grüezi'], after: 0 })) { seen.push(data.text); break }
  for await (const { rows } of client.changes({ tables: ['notes'] })) { seen.push([...rows.notes].length); break }
  await client.close()
  document.body.innerHTML = '<pre>' + seen.join() + '</pre>'`

// The built package keeps code that a bundler drops from the sources.
t.test(
  'a client of the built package executes, reads, subscribes and follows rows in a browser',
  { skip },
  async (t) => {
    const [directory, address] = [t.testdir(), (await freeAddresses(1))[1]!]
    await bundlePackage(join(directory, 'quorate'))
    using project = guideProject('', join(directory, 'quorate'))
    const content = await bundleForBrowser({
      stdin: { contents: page(address), resolveDir: project.directory, loader: 'ts' },
    })
    const kilobytes = Math.round(gzipSync(content).length / 1_000)
    t.ok(kilobytes < 700, `the bundle has ${kilobytes} KB after gzip`)
    const clientListeners = [{ listen: address, transport: webSocketTransport({ token: 'abc' }) }]
    await using _store = await openStore(define(), {
      path: join(directory, 'store'),
      history: 'permanent',
      clientListeners,
    })
    await using browser = await launchChromium()
    const tab = await browser.newPage()
    tab.setDefaultTimeout(15_000)
    tab.on('pageerror', (error) => t.error(error))
    await tab.addScriptTag({ content, type: 'module' })
    t.equal(await tab.textContent('pre'), '2,once,grüezi,2')
  },
)
