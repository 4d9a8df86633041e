import { globSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import t from 'tap'
import { withoutCollisions } from './ef621f8/collisions.ts'
import { closedEntryPoint } from './surface/closed.ts'
import { exportSurface } from './surface/exports.ts'
import { programSurface } from './surface/program.ts'
import { removals } from './surface/surface.ts'

const root = join(import.meta.dirname, '..', '..')
const current = { ...exportSurface(root), ...(await programSurface(root)) }
const releases = globSync('releases/*/surface.json', { cwd: import.meta.dirname })

t.ok(releases.length > 0, 'a release is recorded')

for (const file of releases) {
  t.test(`nothing in ${file} has been removed`, async (t) => {
    const released = JSON.parse(readFileSync(join(import.meta.dirname, file), 'utf8'))
    t.same(removals(file.includes('ef621f8') ? withoutCollisions(released) : released, current), [])
  })
}

t.test('the internal entry points are not recorded', async (t) => {
  t.same(
    Object.keys(current).filter((name) => name.includes('/internal')),
    [],
  )
})

t.test('no release after 0.5 has recorded the parts of a node', async (t) => {
  const recording = releases.filter((file) =>
    readFileSync(join(import.meta.dirname, file), 'utf8').includes(`"${closedEntryPoint}`),
  )
  t.same(recording.map((file) => basename(dirname(file))).toSorted(), [
    '9bc87017',
    'bfdfcf1',
    'c3848d5',
    'ed1aa57',
  ])
})

t.test('a removed export, option, flag, key or code is reported', async (t) => {
  const { '@quorate/store openStore': _, ...withoutExport } = current
  t.same(removals(current, withoutExport), ['@quorate/store openStore'])
  for (const [name, member] of [
    ['@quorate/store openStore', '(1).peers'],
    ['@quorate/log type Log', '.read(1).maxBytes'],
    ['quorate format', '--join'],
    ['quorate describe cluster --json', 'clusterId'],
    ['config keys', 'listener.port'],
    ['error codes', 'LOG_CLOSED'],
  ] as const) {
    const reduced = { ...current, [name]: current[name]!.filter((one) => one !== member) }
    t.same(new Set(removals(current, reduced)), new Set([`${name} ${member}`]))
  }
})
