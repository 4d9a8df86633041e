/** `pnpm sim:backpressure [--seeds N] [RULE...]`: takes out each rule of backpressure in turn, and expects a seed or its test to fail. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { checkEdits } from '../../src/planted/plant.ts'
import { type Rule, rules } from './rules.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seeds: { type: 'string', default: '200' } },
})
const urlOf = (path: string): URL => new URL(path, import.meta.url)

function programOf({ test }: Rule): string[] {
  if (test === undefined) return [fileURLToPath(urlOf('seeds.ts')), values.seeds]
  const file = fileURLToPath(urlOf(`../../../${test[0]}`))
  const isVirtual = readFileSync(file, 'utf8').includes('// Virtual time.')
  return isVirtual ? ['--import', urlOf('../../../../tools/test-runner/virtual-time.ts').href, file] : [file]
}

/** @returns the first failure without `rule`, if there is one */
function failureWithout(rule: Rule): string | undefined {
  checkEdits(rule)
  const selection = rule.test && { TAP_GREP: `/${rule.test[1]}/`, TAP_BAIL: '1', TAP_TIMEOUT: '120' }
  const env = { ...process.env, ...selection, QUORATE_WITHOUT: rule.name }
  const program = ['--import', urlOf('without.ts').href, ...programOf(rule)]
  const { stdout, stderr, status } = spawnSync(process.execPath, program, { env, encoding: 'utf8' })
  const failure = /not ok.*? - (.*)/.exec(stdout)?.[1]
  if (failure === undefined && status !== 0) throw new Error(`cannot run without "${rule.name}": ${stderr}`)
  return failure
}

const selected = rules.filter(({ name }) => positionals.length === 0 || positionals.includes(name))
if (selected.length < positionals.length) throw new Error('rules.ts has no rule with one of these names')
for (const rule of selected) {
  const failure = failureWithout(rule)
  console.log(failure === undefined ? `UNNEEDED ${rule.name}` : `needed   ${rule.name}: ${failure}`)
  if (failure === undefined) process.exitCode = 1
}
