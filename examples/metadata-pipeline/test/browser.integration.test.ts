import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { bundleForBrowser } from '../../transport-websocket/src/bundle-for-browser.ts'
import { launchChromium, skip } from '../../transport-websocket/test/chromium.ts'

const resolveDir = join(import.meta.dirname, '..')
const [writes] = /^const partition[^]*\n(?=\nfor )/m.exec(readFileSync(join(resolveDir, 'index.ts'), 'utf8'))!
const contents = `
  import { createDeltaApplier } from '@quorate/broker/delta-applier'
  import { emptyImage, foldRecords } from '@quorate/controller/fold'
  const lines = []
  const publish = (changes) => {
    for (const kind of ['leaders', 'followers', 'isrChanges'])
      for (const { topicName, isr } of changes[kind]) lines.push(kind + ' ' + topicName + ' ' + isr)
  }
  const applier = createDeltaApplier({ brokerId: 2, publishers: [{ name: 'page', publish }] })
  let image = emptyImage()
  async function write(...records) {
    const result = foldRecords(image, records)
    image = result.image
    await applier.applyDelta(result.delta)
  }
  ${writes}
  document.body.innerHTML = '<pre>' + lines.join('; ') + '</pre>'`

t.test("the fold and the delta applier run the example's records in a browser", { skip }, async (t) => {
  const content = await bundleForBrowser({ stdin: { contents, resolveDir, loader: 'ts' } })
  await using browser = await launchChromium()
  const page = await browser.newPage()
  page.on('pageerror', (error) => t.error(error))
  await page.addScriptTag({ content, type: 'module' })
  t.equal(await page.textContent('pre'), 'followers orders 1,2,3; isrChanges orders 1,2; leaders orders 2')
})
