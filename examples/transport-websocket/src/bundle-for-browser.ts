import { join } from 'node:path'
import { build, type BuildOptions, type Plugin } from 'esbuild'

const folder = join(import.meta.dirname, 'browser')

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

/** One ES module of `source`, with replacements for what the packages use of Node.js. */
export async function bundleForBrowser(source: Pick<BuildOptions, 'entryPoints' | 'stdin'>): Promise<string> {
  const { outputFiles } = await build({
    ...source,
    inject: [join(folder, 'node-globals.ts')],
    plugins: [withoutNode],
    bundle: true,
    minify: true,
    keepNames: true,
    format: 'esm',
    write: false,
  })
  return outputFiles.map(({ text }) => text).join('')
}
