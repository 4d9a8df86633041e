import { readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import kafkajs, { Kafka, logLevel } from 'kafkajs'
import t from 'tap'
import { run, start } from '../cli/quorate.ts'

const sample = readFileSync(new URL('testdata/server.properties', import.meta.url), 'utf8')

t.test('format and start take the file, and topics inherit its defaults', async (t) => {
  const file = join(t.testdir(), 'server.properties')
  const [client, controller] = [await freePort(), await freePort()]
  const text = sample
    .replaceAll(
      /(?:localhost)?:(909[23])/g,
      (_, port) => `127.0.0.1:${port === '9092' ? client : controller}`,
    )
    .replace('/var/lib/kafka', 'data')
  await writeFile(file, `\uFEFF${text}min.insync.replicas=1\n`)
  const formatted = await run(['format', '--config', file, '--cluster-id', 'shop'])
  t.match(formatted, { code: 0, stdout: /ignored: num\.network\.threads/ })
  t.match(
    readFileSync(join(file, '../data/meta.properties'), 'utf8'),
    /^version=1\ncluster\.id=shop\nnode\.id=1\ndirectory\.id=[\w-]{22}\n$/m,
  )
  const first = start(['start', '--config', file])
  t.teardown(() => first.kill())
  await first.printed('"ready"')
  const admin = new Kafka({ brokers: [`127.0.0.1:${client}`], logLevel: logLevel.NOTHING }).admin()
  await admin.createTopics({ topics: [{ topic: 'orders' }] })
  t.equal((await admin.fetchTopicOffsets('orders')).length, 4)
  const resources = [
    { type: kafkajs.ConfigResourceTypes.TOPIC, name: 'orders', configNames: ['min.insync.replicas'] },
  ]
  const described = await admin.describeConfigs({ resources, includeSynonyms: false })
  t.equal(described.resources[0]!.configEntries[0]!.configValue, '1')
  await admin.disconnect()
  first.child.kill('SIGTERM')
  await first.outcome

  await writeFile(file, text.replace('num.partitions=4', 'num.partitions=5'))
  const second = start(['start', '--config', file])
  t.teardown(() => second.kill())
  await t.resolves(second.printed('quorate configs set cluster num.partitions=5'))
  await second.kill()
})
