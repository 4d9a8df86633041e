import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '@quorate/testkit'
import type { InstalledProject } from '../installed-project.ts'
import { run } from '../run.ts'
import { type Platform, startMembers } from './platform.ts'

const version = '16.5.3'

const route = `import { respond } from '../member.mjs'

export async function POST(request) {
  const body = await request.json()
  if (body.call !== 'example') return Response.json(await respond(body))
  await import('../example.mjs')
  console.log('finished')
  return Response.json({})
}
`

/** Builds the application as a route handler, with the configuration that docs/install.md prints. */
export function nextJs({ directory, root }: InstalledProject): Platform {
  const page = readFileSync(join(root, 'docs', 'install.md'), 'utf8')
  const config = /^export default \{ serverExternalPackages.*$/m.exec(page)?.[0]
  if (config === undefined) throw new Error('docs/install.md has no configuration for Next.js')
  process.env['NEXT_TELEMETRY_DISABLED'] = '1'
  run('npm', ['install', '--prefer-offline', `next@${version}`, 'react@19', 'react-dom@19'], directory)
  mkdirSync(join(directory, 'app'))
  writeFileSync(join(directory, 'next.config.mjs'), config)
  writeFileSync(join(directory, 'app', 'route.js'), route)
  // The example has no type annotations, and a TypeScript file would make Next.js install a compiler.
  writeFileSync(join(directory, 'example.mjs'), readFileSync(join(directory, 'readme.mts')))
  const next = join(directory, 'node_modules', 'next', 'dist', 'bin', 'next')
  run(process.execPath, [next, 'build'], directory)

  const command = [process.execPath, next, 'start', directory, '--hostname', '127.0.0.1']
  const servers: Platform['servers'] = (ports) => ports.map((port) => ({ command, port }))
  return {
    version,
    servers,
    async runExample(cwd) {
      await using running = await startMembers({ servers }, 1, cwd)
      await running.members[0]!.call('example')
      await until(() => running.output().includes('finished'))
      return running.output()
    },
  }
}
