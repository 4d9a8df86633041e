// Virtual time.
import t from 'tap'
import { copyFixture, recorded, startCluster } from './cluster.ts'
import { missingKeys } from './keys.ts'

t.test(
  'describe --json has the keys of release 0.1, except those below `partitions` of a topic',
  async (t) => {
    await using cluster = await startCluster(copyFixture('single-node', t.testdir()), [1])
    const missing = async (command: string) =>
      missingKeys(recorded('single-node', command), await cluster.json(command))
    // A single node has no replicas; migration.integration.test.ts checks their keys.
    for (const what of ['cluster', 'quorum', 'brokers', 'partitions'])
      t.same(
        (await missing(`describe ${what}`)).filter((key) => !key.includes('.replicas[]')),
        [],
        what,
      )
    t.same(
      (await missing('describe topics')).filter((key) => !key.startsWith('[].partitions[]')),
      [],
    )
    t.match(await cluster.json('describe cluster'), {
      controllerId: 1,
      topicCount: 2,
      brokers: [{ state: 'unfenced', endpoints: [{ name: 'PLAINTEXT', host: '127.0.0.1' }] }],
      quorum: { role: 'leader', voters: [1], startOffset: 0 },
    })
  },
)
