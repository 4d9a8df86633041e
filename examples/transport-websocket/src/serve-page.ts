import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { build, type Plugin } from 'esbuild'

const folder = join(import.meta.dirname, 'browser')
const html =
  '<!doctype html><title>Greetings</title><pre>connecting</pre><script type="module" src="/page.js"></script>'

/** Loaded as CommonJS, where a missing export fails only when it is called. */
const withoutNode: Plugin = {
  name: 'without-node',
  setup(bundler) {
    bundler.onResolve({ filter: /^(node:.*|level|fs-native-extensions)$/ }, () => ({
      path: 'node',
      namespace: 'node',
    }))
    bundler.onLoad({ filter: /./, namespace: 'node' }, () => ({
      contents: "module.exports = require('./node-modules.ts')",
      resolveDir: folder,
    }))
  },
}

/** Serves a page that follows the store at `peers`, on a free port of this machine. */
export async function servePage(
  peers: Readonly<Record<number, string>>,
): Promise<{ readonly url: string } & AsyncDisposable> {
  const { outputFiles } = await build({
    entryPoints: [join(folder, 'page.ts')],
    inject: [join(folder, 'node-globals.ts')],
    plugins: [withoutNode],
    bundle: true,
    format: 'esm',
    write: false,
  })
  const server = createServer(({ url }, response) => {
    if (url === '/page.js')
      response.setHeader('content-type', 'text/javascript').end(outputFiles[0]?.contents)
    else if (url === '/peers') response.end(JSON.stringify(peers))
    else response.setHeader('content-type', 'text/html; charset=utf-8').end(html)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  }
}
