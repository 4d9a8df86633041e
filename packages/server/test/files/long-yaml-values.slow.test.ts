import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { childNodeOptions, outputOf } from '@quorate/testkit'
import t from 'tap'

const reader = new URL('../../src/topics/topics-file.ts', import.meta.url)
const topicWith = (annotations: string) =>
  `apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata:\n  name: orders\n  annotations:\n${annotations}\nspec: {}\n`
const long = 'a'.repeat(30 * 2 ** 20)

t.test('a file within its limit gives a result or a refusal, with a heap of 300 MiB', async (t) => {
  const files: [annotations: string, outcome: RegExp][] = [
    [`    a: "${long}"`, /^TOPICS_FILE_INVALID .*file-0:6: .*10 quoted characters/],
    [
      Array.from({ length: 60 }, (_, n) => `    a${n}: "${long.slice(0, 500_000)}"`).join('\n'),
      /^TOPICS_FILE_INVALID/,
    ],
    [`    a: ${long}`, /^orders$/],
    [`    a: |\n      ${long}`, /^orders$/],
    [`    a: "${long.slice(0, 4_000_000)}"`, /^orders$/],
  ]
  const directory = t.testdir()
  const paths = files.map((_, index) => join(directory, `file-${index}`))
  for (const [index, [annotations]] of files.entries()) writeFileSync(paths[index]!, topicWith(annotations))
  const program = `
    const { readTopicsFile } = await import('${reader.href}')
    for (const path of process.argv.slice(1))
      try { console.log((await readTopicsFile(path)).topics[0].name) } catch (error) { console.log(error.code, error.message) }`
  const output = await outputOf([process.execPath, '--max-old-space-size=300', '-e', program, ...paths], '', {
    env: { ...process.env, NODE_OPTIONS: childNodeOptions },
  })
  t.match(
    output.trim().split('\n'),
    files.map(([, outcome]) => outcome),
  )
})
