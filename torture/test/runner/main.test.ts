import { spawnSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'

const program = fileURLToPath(new URL('ending.ts', import.meta.url))
const env = { ...process.env, NODE_OPTIONS: '' }
const node = (...args: readonly string[]) => spawnSync(process.execPath, args, { encoding: 'utf8', env })

// Node.js exits with 13 when nothing is left that could settle a top-level await.
for (const [end, code] of Object.entries({ pass: 0, violate: 1, 'throw-later': 1, stall: 13 }))
  t.test(`the process exits with ${code} after "${end}"`, async (t) => {
    const parent = t.testdir()
    const { status, stderr } = node(program, 'ending', '--end', end, '--directory', parent)
    t.equal(status, code)
    const kept = readdirSync(parent)
    t.equal(kept.length, code === 0 ? 0 : 1)
    for (const name of kept) t.match(stderr, join(parent, name))
  })

t.test('every command loads its campaigns', async (t) => {
  const firstLines = {
    'index.ts': /^pnpm torture NAME/,
    'fuzz.ts': /^pnpm fuzz NAME/,
    'kafka/interop/command.ts': /^pnpm interop \[python\]/,
  }
  for (const [file, stdout] of Object.entries(firstLines))
    t.match(node(join(import.meta.dirname, '..', '..', file), '--help'), { status: 0, stdout })
})
