import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { stripTypeScriptTypes } from 'node:module'
import { dirname, join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { childNodeOptions, guideProject } from '@quorate/testkit'
import t from 'tap'
import { examplesOf } from '../release/check-packages.ts'
import { bundlePackage } from './support/bundled-package.ts'
import { documents, isGuide } from './support/documents.ts'

const root = join(import.meta.dirname, '..')

/** What the examples leave in the temporary directory goes with it. */
const temporary = t.testdir()
const quorate = join(temporary, 'bundle')
await bundlePackage(quorate)

/** Runs a program as if it stood in `directory`, beside `modules`. What it leaves where it runs goes when it ends. */
async function run(
  program: string,
  directory: string,
  modules: ReadonlyMap<string, string>,
): Promise<{ failed: boolean; output: string }> {
  await mkdir(join(directory, '.tap'), { recursive: true })
  const cwd = await mkdtemp(join(directory, '.tap', 'example-'))
  try {
    for (const [name, text] of modules) await writeFile(join(cwd, name), text)
    return await new Promise((resolve) => {
      const child = execFile(
        process.execPath,
        ['--input-type=module'],
        { cwd, env: { ...process.env, NODE_OPTIONS: childNodeOptions, TMPDIR: temporary } },
        (error, stdout, stderr) => resolve({ failed: error !== null, output: stdout + stderr }),
      )
      // Node.js would do the same in the child, but starting its type stripper takes longer than most examples.
      child.stdin?.end(stripTypeScriptTypes(program))
    })
  } finally {
    await rm(cwd, { recursive: true })
  }
}

/** Examples name fixed ports, which another program may be using. */
async function withFreePorts(program: string): Promise<string> {
  const address = /127\.0\.0\.1:\d{4,5}\b/g
  const free = new Map<string, string>()
  for (const fixed of new Set(program.match(address))) free.set(fixed, await freeAddress())
  return program.replaceAll(address, (fixed) => free.get(fixed)!)
}

/** The files that a page tells its reader to save, and that its examples import. */
function modulesOf(markdown: string): Map<string, string> {
  const saved = markdown.matchAll(/Save this as `([\w-]+\.mts)`:\n\n```typescript\n(.*?)^```$/gms)
  return new Map(Array.from(saved, ([, name = '', text = '']) => [name, text]))
}

for (const document of documents) {
  const markdown = readFileSync(join(root, document), 'utf8')
  const examples = examplesOf(markdown)
  if (examples.length === 0) continue

  t.test(`${document}: every example runs as printed`, async (t) => {
    // A package's examples run beside its package.json, and those of a guide in its reader's project.
    using project = isGuide(document) ? guideProject(markdown, quorate) : undefined
    const directory = project?.directory ?? join(root, dirname(document))
    for (const program of examples) {
      const { failed, output } = await run(await withFreePorts(program), directory, modulesOf(markdown))
      t.notOk(failed, output)
    }
  })
}
