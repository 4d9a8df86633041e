import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import t, { type Test } from 'tap'

const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url))
const mark = '// @ts-expect-error '

/** What the compiler says of `programs`, by line, when nothing keeps it quiet. */
async function complaints(t: Test, programs: string): Promise<Map<number, string>> {
  const path = t.testdir({
    'package.json': '{ "type": "module" }',
    'programs.ts': programs.replaceAll("from '../../", `from '${pathOf('../')}`).replaceAll(mark, '// '),
    'tsconfig.json': JSON.stringify({
      extends: pathOf('../../../tsconfig.tests.json'),
      compilerOptions: {
        typeRoots: [pathOf('../../../node_modules/@types')],
        paths: { zod: [pathOf('../node_modules/zod/index.d.ts')] },
      },
      include: [],
      references: [],
      files: ['programs.ts'],
    }),
  })
  // Through `env`: the compiler does not run with what tap puts into the environment of every process.
  const compiler = [`PATH=${process.env['PATH']}`, pathOf('../../../node_modules/.bin/tsc')]
  const said = await new Promise<string>((resolve) => {
    const options = ['--project', path, '--pretty', 'false']
    execFile('env', ['-i', ...compiler, ...options], (_, stdout) => resolve(stdout))
  })
  const errors = said.matchAll(/programs\.ts\((\d+),\d+\): error TS\d+: (.*(?:\n .*)*)/g)
  return new Map([...errors].map(([, line, message = '']) => [Number(line), message]))
}

t.test('the compiler reports the error that each wrong program quotes in its comment', async (t) => {
  const mistakes = readFileSync(pathOf('state-machine/mistakes.test.ts'), 'utf8')
  const [programs = ''] = mistakes.split('// What plain JavaScript hears')
  const said = await complaints(t, programs)
  let quotes = 0
  for (const [index, line] of programs.split('\n').entries()) {
    if (!line.includes(mark)) continue
    quotes += 1
    // Lines are counted from 1, and the program stands below its comment.
    const message = said.get(index + 2) ?? 'nothing'
    const [, quote = ''] = line.split(mark)
    const isSaid = quote.split('...').every((part) => message.includes(part.trim()))
    t.ok(isSaid, quote, { said: message })
  }
  t.ok(quotes > 20)
})
