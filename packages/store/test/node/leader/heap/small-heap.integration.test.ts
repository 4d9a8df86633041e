import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import t from 'tap'

// A schema of small rows takes minutes to fill the heap, so `SEED` and `RUNS` choose more than this quick one.
const firstSeed = Number(process.env['SEED'] ?? 2)
const runs = Number(process.env['RUNS'] ?? 1)
t.setTimeout(60_000 * runs + 1_200_000)

function run(mebibytes: number, ...args: string[]) {
  const command = [`--max-old-space-size=${mebibytes}`, join(import.meta.dirname, 'fill.ts'), ...args]
  return JSON.parse(execFileSync(process.execPath, command, { env: {}, encoding: 'utf8', stdio: 'pipe' }))
}

for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
  t.test(
    `rows of generated schema ${seed} get the warning and the refusal before the heap ends`,
    async (t) => {
      // A slow run repeats the warning.
      t.same(
        [...new Set(run(128, String(seed), t.testdir()).codes)],
        ['STORE_MEMORY_LOW', 'STORE_MEMORY_FULL'],
      )
    },
  )
}

t.test('a node without peers stores more than half of its heap', async (t) => {
  t.equal(run(256, 'text', t.testdir()).size, 15_000)
})

t.test('a table that takes half of the heap is migrated', async (t) => {
  const path = t.testdir()
  run(128, 'migrate', path)
  t.equal(run(128, 'migrate', path, 'reopen').size, 45_000)
})
