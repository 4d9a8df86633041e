import { readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildOnce, buildStep, cache, type Suite } from './suite.ts'

const version = 'v1.22.6'
const root = join(cache, `franz-go-${version}`)
const outcomes = { PASS: 'passed', FAIL: 'failed', SKIP: 'skipped' } as const

/** The tests of franz-go's `kgo` that need a broker. They cover both group protocols. Its `kadm` has only unit tests. */
export const franzGo: Suite = {
  properties: async () => ({}),
  concurrency: 2,
  install: () =>
    buildOnce(root, () => {
      const module = buildStep(root, 'go', 'mod', 'download', '-json', `github.com/twmb/franz-go@${version}`)
      const source = join((JSON.parse(module) as { Dir: string }).Dir, 'pkg', 'kgo')
      buildStep(source, 'go', 'test', '-c', '-o', join(root, 'kgo.test'))
      writeFileSync(join(root, 'tests.txt'), integrationTests(source).join('\n'))
    }),
  jobs: async (brokers) =>
    readFileSync(join(root, 'tests.txt'), 'utf8')
      .split('\n')
      .map((name) => ({
        name,
        command: ['./kgo.test', '-test.v', '-test.timeout=10m', `-test.run=^${name}$`],
        cwd: root,
        env: { KGO_SEEDS: brokers.join(), KGO_TEST_RECORDS: '30000' },
      })),
  outcomes: (output) =>
    [...output.matchAll(/^ *--- (PASS|FAIL|SKIP): (\S+)/gm)].map(([, result, test]) => [
      test!,
      outcomes[result as keyof typeof outcomes],
    ]),
}

/** Only `newTestClient` connects to KGO_SEEDS. The other tests need no broker, and some connect to fixed ports. */
function integrationTests(source: string): string[] {
  const files = readdirSync(source).filter((file) => file.endsWith('_test.go'))
  const text = files.map((file) => readFileSync(join(source, file), 'utf8')).join('')
  return [...text.matchAll(/^func (Test\w+)\(.*?^}/gms)]
    .filter(([body]) => body.includes('newTestClient('))
    .map(([, name]) => name!)
}
