import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { documents, isGuide } from '../test/support/documents.ts'
import type { InstalledProject } from './installed-project.ts'
import { run } from './run.ts'

/** A block of TypeScript, with its file name if the page gives one. */
const block = /(?:this as `(?<name>[\w-]+\.mts)`:\n\n)?^```(?:ts|typescript)\b.*?\n(?<text>.*?)^```$/gms

/**
 * Checks the examples of all guides with `tsc --strict`, in one run. The installed declarations take much less time than the sources.
 * The project must have the test frameworks, because one example imports Jest.
 *
 * @throws Error with the compiler's output, in which each page is a folder
 */
export function checkGuideTypes({ directory, root }: InstalledProject): void {
  const guides = join(directory, 'guides')
  for (const page of documents.filter(isGuide)) {
    const blocks = [...readFileSync(join(root, page), 'utf8').matchAll(block)]
    for (const [index, { groups }] of blocks.entries()) {
      const { name = `example-${index + 1}.mts`, text = '' } = groups!
      mkdirSync(join(guides, page), { recursive: true })
      writeFileSync(join(guides, page, name), text)
    }
  }
  mkdirSync(join(guides, 'node_modules', '@types'), { recursive: true })
  for (const name of ['kafkajs', '@types/pg'])
    symlinkSync(join(root, 'test', 'node_modules', name), join(guides, 'node_modules', name))
  const compilerOptions = {
    strict: true,
    noEmit: true,
    lib: ['esnext'],
    module: 'nodenext',
    allowImportingTsExtensions: true,
    skipLibCheck: true,
    types: ['node'],
    typeRoots: [join(root, 'node_modules', '@types')],
  }
  writeFileSync(join(guides, 'tsconfig.json'), JSON.stringify({ compilerOptions }))
  // Each further checker would resolve the same types again.
  run(join(root, 'node_modules', '.bin', 'tsc'), ['--checkers', '1'], guides)
}
