import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { makeAuthority } from '@quorate/testkit/authority'
import { javaOptions } from '../java.ts'
import { installNodeRdkafka, packageDirectory } from './node-rdkafka.ts'
import { buildStep, type Job, type Outcome, type Properties, type Suite } from './suite.ts'

const source = join(packageDirectory, 'deps', 'librdkafka')
const tests = join(source, 'tests')

/** 0126 needs an identity provider. The other two use only librdkafka's mock broker, but are not marked as local. */
const excluded = new Set(['0126', '0139', '0150'])
/** The other subtest of 0019 connects to a fixed port outside the cluster. */
const subtests: Readonly<Record<string, string>> = { '0019': 'do_test_list_groups:' }
/** Tests of groups and transactions, which run in full and first. The others run in quick mode, with less data. */
const complete = ['0113', '0081', '0098', '0103', '0102', '0045', '0018', '0019', '0089', '0118', '0082']

/**
 * The tests of librdkafka that need a broker; for the `consumer` protocol only those that use a group. Each protocol needs its own
 * cluster, because some tests subscribe to patterns that match the topics of an earlier run.
 */
export function librdkafka(protocol: 'classic' | 'consumer', scenario: 'default' | 'noautocreate'): Suite {
  return {
    properties: async (directory) => ({
      'num.partitions': 4,
      'default.replication.factor': 3,
      ...(await authorizer(directory)),
      'auto.create.topics.enable': String(scenario === 'default'),
      // Kafka's default. The tests count the rebalances of members that start together.
      'group.initial.rebalance.delay.ms': 3_000,
    }),
    concurrency: 10,
    install() {
      installNodeRdkafka()
      if (!existsSync(join(tests, 'test-runner'))) buildStep(tests, 'make', 'build')
    },
    async jobs(brokers, directory) {
      const config = join(directory, 'test.conf')
      writeFileSync(config, `metadata.broker.list=${brokers.join()}\ntest.timeout.multiplier=3\n`)
      const env = {
        RDKAFKA_TEST_CONF: config,
        BROKERS: brokers.join(),
        KAFKA_PATH: writeKafkaScripts(join(directory, 'kafka')),
        LD_LIBRARY_PATH: `${join(source, 'src')}:${join(source, 'src-cpp')}`,
      }
      const jobOf = (number: string): Job => ({
        name: number,
        command: [
          // The version of both brokers under test, which selects the tests.
          ...`./test-runner -p1 -L -V 4.1.1 -s ${scenario}`.split(' '),
          ...(complete.includes(number) ? [] : ['-Q']),
        ],
        cwd: tests,
        env: {
          ...env,
          TESTS: number,
          SUBTESTS: subtests[number] ?? '',
          TEST_CONSUMER_GROUP_PROTOCOL: protocol,
        },
      })
      return numbersOf(scenario)
        .filter((number) => protocol === 'classic' || usesGroups(number))
        .map(jobOf)
    },
    outcomes: (output) =>
      [
        ...stripVTControlCharacters(output).matchAll(
          /^\| (\d{4}_\w+) +\| +(PASSED|FAILED|SKIPPED) \| +[\d.]+s \|(.*)/gm,
        ),
      ]
        .filter(([, , , reason]) => !reason!.includes('negative test flags'))
        .map(([, test, state]) => [test!, state!.toLowerCase() as Outcome]),
  }
}

/** Some tests deny access to anonymous clients. The nodes then need a certificate to be super users. */
async function authorizer(directory: string): Promise<Properties> {
  const authority = await makeAuthority()
  const { key, certificate } = await authority.issue({ name: 'node', subject: { CN: 'node' } })
  const [keystore, truststore] = [join(directory, 'keystore.pem'), join(directory, 'truststore.pem')]
  writeFileSync(keystore, `${key}\n${certificate}`)
  writeFileSync(truststore, authority.certificate)
  return {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
    'super.users': 'User:CN=node',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:SSL',
    'ssl.client.auth': 'required',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': keystore,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': truststore,
  }
}

/** Reads the test runner's table of tests. */
function numbersOf(scenario: string): string[] {
  const entries = readFileSync(join(tests, 'test.c'), 'utf8')
    .split('{NULL}')[0]!
    .split(/ _TEST\((?=0)/)
  const numbers = entries
    .slice(1)
    .filter((entry) => !entry.includes('TEST_F_LOCAL'))
    .filter((entry) => (/scenario = "(.*)"/.exec(entry)?.[1] ?? 'default').includes(scenario))
    .map((entry) => entry.slice(0, 4))
    .filter((number) => !excluded.has(number))
  return [...new Set([...complete.filter((number) => numbers.includes(number)), ...numbers])]
}

function usesGroups(number: string): boolean {
  const file = readdirSync(tests).find((name) => name.startsWith(number) && /\.c(pp)?$/.test(name))!
  return /subscribe|_commit|>commit/.test(readFileSync(join(tests, file), 'utf8'))
}

/** Some tests call the scripts of a Kafka distribution. @returns `directory` */
function writeKafkaScripts(directory: string): string {
  const options = javaOptions('-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC')
  const jars = options.pop()!
  mkdirSync(join(directory, 'bin'), { recursive: true })
  symlinkSync(dirname(jars), join(directory, 'libs'))
  for (const [script, main] of Object.entries({
    'kafka-run-class.sh': '',
    'kafka-topics.sh': 'org.apache.kafka.tools.TopicCommand',
    'kafka-acls.sh': 'org.apache.kafka.tools.AclCommand',
  })) {
    const text = `#!/bin/sh\nexec java ${options.join(' ')} "${jars}:$CLASSPATH" ${main} "$@"\n`
    writeFileSync(join(directory, 'bin', script), text, { mode: 0o755 })
  }
  return directory
}
