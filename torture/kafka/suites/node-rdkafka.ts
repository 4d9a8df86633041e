import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { withAdmin } from '../cluster.ts'
import { buildOnce, buildStep, cache, type Suite, systemPath } from './suite.ts'

const version = '3.6.1'
const mochaVersion = '12.0.3'
const root = join(cache, `node-rdkafka-${version}-mocha-${mochaVersion}`)
export const packageDirectory = join(root, 'node_modules', 'node-rdkafka')

/** Also builds the librdkafka that the package contains. */
export function installNodeRdkafka(): void {
  buildOnce(root, () => {
    writeFileSync(join(root, 'package.json'), '{}')
    buildStep(
      root,
      'npm',
      'install',
      '--no-audit',
      '--no-fund',
      `node-rdkafka@${version}`,
      `mocha@${mochaVersion}`,
    )
    // The client's `disconnect` hangs, with Kafka too, if a fetch returns within its last poll of 1,000 ms.
    const spec = join(packageDirectory, 'e2e', 'both.spec.js')
    writeFileSync(spec, readFileSync(spec, 'utf8').replaceAll(/(?<='fetch.wait.max.ms': )1000/g, '1500'))
  })
}

/** The end-to-end tests of node-rdkafka. They share their topics, so they run one at a time. */
export const nodeRdkafka: Suite = {
  properties: async () => ({}),
  concurrency: 1,
  install: installNodeRdkafka,
  async jobs(brokers) {
    const topics = ['', 2, 3, 4, 5, 6].map((suffix) => ({ topic: `test${suffix}`, numPartitions: 1 }))
    await withAdmin(brokers, (admin) => admin.createTopics({ topics, waitForLeaders: false }))
    const mocha = join(root, 'node_modules', '.bin', 'mocha')
    return readdirSync(join(packageDirectory, 'e2e'))
      .filter((file) => file.endsWith('.spec.js'))
      .map((name) => ({
        name,
        command: [mocha, ...'--exit --timeout 120000 --reporter tap'.split(' '), `e2e/${name}`],
        cwd: packageDirectory,
        env: { KAFKA_HOST: brokers.join(), PATH: systemPath },
      }))
  },
  outcomes: (output) =>
    [...output.matchAll(/^(ok|not ok) \d+ (.*?)( # SKIP.*)?$/gm)].map(([, result, test, skip]) => [
      test!,
      skip ? 'skipped' : result === 'ok' ? 'passed' : 'failed',
    ]),
}
