import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import t from 'tap'

const heavy =
  /^node:(net|tls|dgram|https?)$|\/(packages\/(log|raft|transport)|(classic-)?level\/|fs-native|@node-rs)/

/** The modules that an import loads, and the native addons. */
function loadedBy(specifier: string, importer = 'broker'): { urls: string[]; addons: string[] } {
  const program = `
    import { registerHooks } from 'node:module'
    const [urls, addons, { dlopen }] = [[], [], process]
    process.dlopen = (module, file, ...rest) => (addons.push(file), dlopen(module, file, ...rest))
    registerHooks({ load: (url, context, next) => (urls.push(url), next(url, context)) })
    await import('${specifier}')
    console.log(JSON.stringify({ urls, addons }))`
  return JSON.parse(
    execFileSync(process.execPath, ['--input-type=module', '-e', program], {
      cwd: join(import.meta.dirname, '..', 'packages', importer),
      env: { NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] },
      encoding: 'utf8',
    }),
  )
}

for (const specifier of [
  '@quorate/store/core',
  '@quorate/controller/fold',
  '@quorate/broker/delta-applier',
]) {
  t.test(`${specifier} loads no native code, Raft or sockets`, async (t) => {
    const { urls, addons } = loadedBy(specifier)
    t.ok(urls.some((url) => url.endsWith('/state-machine/engine.ts')))
    t.same([...urls.filter((url) => heavy.test(url)), ...addons], [])
  })
}

t.test("@quorate/shards loads nothing of Kafka's records", async (t) => {
  const { urls } = loadedBy('@quorate/shards', 'shards')
  t.ok(urls.some((url) => url.endsWith('/broker/src/broker.ts')))
  t.same(
    urls.filter((url) => /\/packages\/(broker\/src\/records|kafka-protocol)\//.test(url)),
    [],
  )
})
