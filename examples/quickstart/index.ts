import { enableCompileCache } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { bundleSources } from '../../tools/bundle-sources.ts'

const here = import.meta.dirname
const directory = join(here, 'node_modules', '.cache', 'programs')
// From the sources, each of twenty processes would spend most of its start on imports.
const programs = {
  main: join(here, 'main.ts'),
  quorate: join(here, '../../packages/server/src/bin.ts'),
  'store-node': join(here, 'store/node.ts'),
}
await bundleSources(programs, directory, ['zod'])

enableCompileCache()
const { main } = (await import(
  pathToFileURL(join(directory, 'dist/main.js')).href
)) as typeof import('./main.ts')

process.exitCode = await main(join(here, 'topics.yaml'))
// After a failure, kafkajs would keep reconnecting to the stopped brokers.
process.stdout.write('', () => process.stderr.write('', () => process.exit()))
