import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'

const read = (file: string): string => readFileSync(join(import.meta.dirname, file), 'utf8')

t.test('every fixture that a release records is tested, and the reverse', async (t) => {
  const written = read('data/write-all.ts')
    .split('const fixtures')[1]!
    .match(/(?<=^ {2}'?)[\w-]+(?='?(: \w+)?,$)/gm)
  const tested = globSync('*.test.ts', { cwd: import.meta.dirname }).flatMap(
    (file) => read(file).match(/(?<=^testFixture\(')[\w-]+/gm) ?? [],
  )
  t.same(
    tested.toSorted(),
    written?.toSorted(),
    'list each fixture in data/write-all.ts, and pass it to testFixture',
  )
})
