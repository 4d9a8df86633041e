import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { bundleForBrowser } from './bundle-for-browser.ts'

const html =
  '<!doctype html><title>Greetings</title><pre>connecting</pre><script type="module" src="/page.js"></script>'

/** Serves a page that follows the store at `peers`, on a free port of this machine. */
export async function servePage(
  peers: Readonly<Record<number, string>>,
): Promise<{ readonly url: string } & AsyncDisposable> {
  const script = await bundleForBrowser({ entryPoints: [join(import.meta.dirname, 'browser', 'page.ts')] })
  const server = createServer(({ url }, response) => {
    if (url === '/page.js') response.setHeader('content-type', 'text/javascript').end(script)
    else if (url === '/peers') response.end(JSON.stringify(peers))
    else response.setHeader('content-type', 'text/html; charset=utf-8').end(html)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  }
}
