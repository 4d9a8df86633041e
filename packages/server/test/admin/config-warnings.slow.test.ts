// Virtual time.
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { wordsOf } from '@quorate/testkit'
import t from 'tap'
import { openNode } from '../../src/node/open-node.ts'
import { run } from '../cli/quorate.ts'

const resource = (name: string) =>
  JSON.stringify({
    apiVersion: 'kafka.strimzi.io/v1beta2',
    kind: 'KafkaTopic',
    metadata: { name },
    spec: { config: { 'segment.jitter.ms': 5 } },
  })

t.test('commands warn of accepted settings without effect, and still succeed', async (t) => {
  const directory = t.testdir({ 'topics.yaml': ['a', 'b'].map(resource).join('\n---\n') })
  const address = await freeAddress()
  await using node = await openNode({
    path: join(directory, 'node'),
    id: 1,
    clusterId: 'c',
    roles: ['controller', 'broker'],
    controllers: { 1: address },
  })
  await node.ready()
  for (const [command, warning] of [
    ['topics create files --config retention.ms=1', /^$/],
    ['topics create flushed --config flush.messages=1', /^warning: flush.messages has no effect: .*\n$/],
    ['configs set topic files max.message.bytes=8388608', /^$/],
    [
      'configs set topic files max.message.bytes=15728640 --json',
      /^warning: max.message.bytes has no effect above 8388608/,
    ],
    ['configs set topic files leader.replication.throttled.replicas=* --dry-run', /^$/],
    ['configs set cluster log.retention.hours=1 max.connections=500', /^$/],
    [
      'configs set cluster log.retention.huors=1',
      /log.retention.huors has no effect: it is not a dynamic config/,
    ],
    ['configs set broker 1 log.retention.hours=1', /only when it is set for the whole cluster/],
    [
      'configs set broker 1 ssl.key.password=hunter2',
      /^warning: ssl.key.password has no effect(?!.*hunter2)/,
    ],
    ['configs set group g share.session.timeout.ms=50000', /share groups/],
    ['configs unset topic flushed flush.messages', /^$/],
    [
      'quotas set request_percentage=5 producer_byte_rate=1 --user a',
      /^warning: request_percentage has no effect.*\n$/,
    ],
    [
      `topics apply ${join(directory, 'topics.yaml')}`,
      /^warning: segment.jitter.ms .*\(topic a and 1 more\)\n$/,
    ],
  ] as const)
    t.match(await run([...wordsOf(command), '--bootstrap', address]), { code: 0, stderr: warning }, command)
})
