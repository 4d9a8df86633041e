/**
 * `pnpm check:previous --costs [--release COMMIT] [--seed N] [--settings N] [--jobs N] [--verbose] [PROGRAM...]`: runs the programs of
 * the table of costs on a release and on this checkout. The program `memory` compares what rows keep in memory.
 */
import { cpSync, globSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { freshClone } from '../../../release/pack.ts'
import { defaultJobs } from '../../../tools/test-runner/default-jobs.ts'
import { type ExpectedCost, failuresOf, regressionsOf } from '../../costs/compare.ts'
import { type Run, tableSettings } from '../../costs/costs.ts'
import { drawSettings } from '../../costs/draw-settings.ts'
import { measure, programs } from '../../costs/measure.ts'
import { measureMemory, memoryRegressionsOf } from '../../costs/memory/compare.ts'
import { heading, rowOf } from '../../costs/table.ts'
import { lastRelease } from './checkout.ts'
import { head, integerOf, refuse, stop } from './command.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    costs: { type: 'boolean' },
    release: { type: 'string' },
    seed: { type: 'string' },
    settings: { type: 'string' },
    jobs: { type: 'string' },
    verbose: { type: 'boolean' },
  },
})
const release = values.release ?? lastRelease(head)
const seed = integerOf('--seed', values.seed ?? 1, 0)
const drawn = integerOf('--settings', values.settings ?? 16, 0)
const jobs = integerOf('--jobs', values.jobs ?? defaultJobs(), 1)
const names = [...programs, 'memory']
for (const prefix of positionals)
  if (!names.some((name) => name.startsWith(prefix)))
    refuse(`no program begins with ${prefix}; there are ${names.join(', ')}`)
const isSelected = (name: string): boolean =>
  positionals.length === 0 || positionals.some((prefix) => name.startsWith(prefix))
const selected = programs.filter(isSelected)
const cases = selected.flatMap((program) =>
  [...tableSettings, ...drawSettings(program, seed, drawn)]
    .toSorted((a, b) => a.roundTripMs - b.roundTripMs)
    .map((setting) => ({ program, setting })),
)

const expectedCosts: (ExpectedCost & { release: string; program: string })[] = JSON.parse(
  readFileSync(join(import.meta.dirname, 'expected-costs.json'), 'utf8'),
)
using clone = freshClone(head, release)
const directory = installPrograms(clone.root)
console.log(
  `Comparing with ${release}: each program has the table's settings and ${drawn} drawn from seed ${seed}.`,
)
const [releaseRuns, headRuns] = await measureBoth()
const totals = { compared: 0, regressions: 0 }
for (const program of selected) {
  const isOwn = (run: Run): boolean => run.program === program
  report(program, releaseRuns.filter(isOwn), headRuns.filter(isOwn))
}
if (isSelected('memory')) await compareMemory()
console.log(
  `\nCompared ${totals.compared} of ${cases.length + Number(isSelected('memory'))} runs with ${release}. Regressions: ${totals.regressions}.`,
)
process.exitCode = totals.regressions > 0 || totals.compared === 0 ? 1 : 0

/** Puts today's programs into the installed checkout of the release. @returns their directory */
function installPrograms(root: string): string {
  const target = join(root, 'test/costs')
  rmSync(target, { recursive: true, force: true })
  cpSync(join(head, 'test/costs'), target, { recursive: true })
  // Both sides run on today's event loop, which orders the results of today's native libraries only.
  const native = globSync('packages/*/node_modules/{level,lz4-napi,snappy}', {
    cwd: root,
  })
  for (const link of ['test/node_modules/@quorate/testkit', ...native]) {
    rmSync(join(root, link))
    symlinkSync(realpathSync(join(head, link)), join(root, link))
  }
  return target
}

/** Uses as few processes as keep the jobs busy, because each compiles the code again. */
async function measureBoth(): Promise<[Run[], Run[]]> {
  const options = { signal: stop.signal, processes: Math.max(1, Math.floor(jobs / 2)) }
  const ofRelease = measure(cases, { ...options, directory })
  const ofHead = jobs === 1 ? ofRelease.then(() => measure(cases, options)) : measure(cases, options)
  await Promise.allSettled([ofRelease, ofHead])
  return Promise.all([ofRelease, ofHead])
}

async function compareMemory(): Promise<void> {
  const after = await measureMemory(stop.signal)
  const before = await measureMemory(stop.signal, directory).catch((error: Error) => {
    stop.signal.throwIfAborted()
    console.log(`skip memory\n  skipped because ${release} fails: ${error.message}`)
  })
  if (before === undefined) return
  const regressions = memoryRegressionsOf(before, after)
  totals.compared += 1
  totals.regressions += regressions.length
  console.log(`${regressions.length > 0 ? 'FAIL' : 'ok  '} memory`)
  for (const regression of regressions) console.log(`  ${regression}`)
  if (values.verbose !== true) return
  for (const [name, { heap, buffers }] of Object.entries(before))
    console.log(
      `${name}: heap ${heap} -> ${after[name]!.heap}, buffers ${buffers} -> ${after[name]!.buffers}`,
    )
}

function report(program: string, before: readonly Run[], after: readonly Run[]): void {
  const expected = expectedCosts.filter((each) => each.release === release && each.program === program)
  const regressions = regressionsOf(before, after, expected)
  const compared = before.filter(({ failure }) => failure === undefined).length
  totals.compared += compared
  totals.regressions += regressions.length
  console.log(`${regressions.length > 0 ? 'FAIL' : compared === 0 ? 'skip' : 'ok  '} ${program}`)
  for (const failure of failuresOf(before))
    console.log(`  skipped where ${release} ${failure.split('\n')[0]}`)
  for (const { step, count, extra } of expected)
    console.log(`  expected: ${step}: up to ${extra} more ${count}`)
  for (const regression of regressions) console.log(`  ${regression}`)
  if (values.verbose !== true) return
  for (const step of new Set(after.flatMap(({ steps }) => Object.keys(steps)))) {
    console.log(`\n${step}\n${' '.repeat(7)}${heading}`)
    for (const [index, run] of after.entries())
      for (const [side, { setting, steps }] of Object.entries({ release: before[index]!, head: run }))
        if (step in steps) console.log(side.padEnd(7) + rowOf(setting, steps[step]!))
  }
}
