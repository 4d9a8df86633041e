import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { defineCampaign } from '../../runner/campaign.ts'
import { choice, ignored, integer, positive, seedFlag, toggle, UsageError } from '../../runner/flags.ts'
import { runCommandLine } from '../../runner/run.ts'

const sample = defineCampaign({
  name: 'sample',
  help: 'Ends as its flags say.\nMore about it.',
  flags: {
    heapMb: integer(64, 'the heap', { least: 48, most: 512 }),
    minutes: positive(1, 'the time'),
    end: choice(['pass', 'violate', 'crash', 'refuse'], 'how it ends'),
    parts: toggle('adds rows'),
    nodes: ignored(3),
    seed: seedFlag,
  },
  async run({ heapMb, end, parts, directory, addRow }) {
    if (end === 'refuse') throw new UsageError('a program is missing')
    writeFileSync(join(directory, 'evidence'), '')
    if (parts) for (const part of ['first', 'second']) addRow({ part, tornEnd: 1_000, nested: { lost: 0 } })
    if (end === 'crash') throw new Error('the campaign broke')
    const violations = Array.from({ length: end === 'violate' ? 60 : 0 }, (_, index) => `lost write ${index}`)
    return { figures: { 'heap used': heapMb }, violations }
  },
})

const variant = defineCampaign({
  name: 'sample --variant',
  help: 'Lists its operands.',
  flags: { variant: choice(['all', 'one'], 'what to run') },
  operands: ['a', 'b'],
  async run({ operands, addRow }) {
    addRow({ operands })
    return { violations: [] }
  },
})

async function run(test: Test, line: string) {
  const parent = test.testdir()
  const printed: string[] = []
  const reported: string[] = []
  const code = await runCommandLine(
    'pnpm torture',
    [sample, variant],
    [...line.split(' '), '--directory', parent],
    {
      print: (text) => void printed.push(text),
      report: (text) => void reported.push(text),
    },
  )
  const kept = readdirSync(parent).map((name) => join(parent, name))
  return { code, stdout: printed.join('\n'), stderr: reported.join('\n'), kept }
}

t.test('a campaign that passes prints its figures, and leaves no directory', async (t) => {
  const { code, stdout, kept } = await run(t, 'sample --heap-mb 100')
  t.equal(code, 0)
  t.match(stdout, /heap used +│ +100/)
  t.same(kept, [])
})

t.test('--json prints the flags, the figures and the number of violations', async (t) => {
  const { stdout, stderr } = await run(t, 'sample --json --seed 0 --minutes=0.5 --nodes 7')
  const flags = { heapMb: 64, minutes: 0.5, end: 'pass', parts: false, nodes: 3, seed: 0 }
  t.strictSame(JSON.parse(stdout), { ...flags, 'heap used': 64, violations: 0 })
  t.match(stderr, '--nodes has no effect on sample')
})

t.test('without --seed, each run gets a new seed and prints it', async (t) => {
  const seeds = new Set<number>()
  for (let count = 0; count < 3; count++) {
    const { stdout, stderr } = await run(t, 'sample --json')
    const { seed } = JSON.parse(stdout) as { seed: number }
    t.match(stderr, `--seed ${seed}\n`)
    seeds.add(seed)
  }
  t.ok(seeds.size > 1)
})

t.test('a violation gives exit code 1, and keeps the directory with every violation', async (t) => {
  const { code, stderr, kept } = await run(t, 'sample --end violate')
  t.equal(code, 1)
  t.same(readdirSync(kept[0]!).toSorted(), ['evidence', 'violations.txt'])
  t.match(stderr, `the files of this run are in ${kept[0]}`)
  t.equal(stderr.match(/lost write/g)?.length, 50)
  t.equal(readFileSync(join(kept[0]!, 'violations.txt'), 'utf8').match(/lost write/g)?.length, 60)
})

t.test('a crash gives exit code 1, keeps the directory, and prints the rows before it', async (t) => {
  const { code, stdout, stderr, kept } = await run(t, 'sample --end crash --parts')
  t.equal(code, 1)
  t.match(stderr, /sample crashed: Error: the campaign broke\n +at /)
  t.notMatch(stderr, 'no violations')
  t.match(stdout, /part +│ torn end │ lost .*first +│ +1,000 │ +0 .*second/s)
  t.same(readdirSync(kept[0]!), ['evidence'])
})

t.test('a bad command line gives exit code 1 and a reason, and leaves nothing behind', async (t) => {
  const reasons = {
    other: 'missing or unknown campaign',
    'sample --other': "Unknown option '--other'",
    'sample other': "unknown argument 'other'",
    'sample --heap-mb 47': "--heap-mb must be an integer from 48 to 512, not '47'",
    'sample --heap-mb 513': '--heap-mb must be an integer',
    'sample --heap-mb 64.5': '--heap-mb must be an integer',
    'sample --minutes 0': '--minutes must be a number above 0',
    'sample --minutes Infinity': '--minutes must be a number above 0',
    'sample --seed=': '--seed must be an integer',
    'sample --end never': '--end must be one of: pass, violate, crash, refuse',
    'sample --end refuse': 'a program is missing',
    'sample --variant all --parts': "Unknown option '--parts'",
    'sample --variant all c': "unknown argument 'c'",
  }
  for (const [line, reason] of Object.entries(reasons)) {
    const { stderr, ...rest } = await run(t, line)
    t.same(rest, { code: 1, stdout: '', kept: [] }, line)
    t.match(stderr, reason, line)
  }
})

t.test('a flag selects a variant, which gets the given operands or all of them', async (t) => {
  t.same(JSON.parse((await run(t, 'sample --json --variant=one b')).stdout), {
    variant: 'one',
    operands: ['b'],
  })
  t.same(JSON.parse((await run(t, 'sample --variant all --json')).stdout), {
    variant: 'all',
    operands: ['a', 'b'],
  })
})

t.test('--help lists the campaigns, or the flags of one, and runs nothing', async (t) => {
  t.match(await run(t, '--help'), { code: 0, stdout: /sample +Ends as its flags say.\n +sample --variant/ })
  const { code, stdout, stderr } = await run(t, 'sample --help')
  t.same({ code, stderr }, { code: 0, stderr: '' })
  t.match(stdout, /--heap-mb N +the heap \(default: 64\)/)
  t.notMatch(stdout, '--nodes')
})
