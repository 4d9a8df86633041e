import t from 'tap'
import { clientSite } from '../support/client-site.ts'

for (const commandTimeoutMs of [1_000, 4_000])
  t.test(`an empty node without a leader says so within ${commandTimeoutMs} ms`, async (t) => {
    const { clock, connect, open } = clientSite(t, { latencyMs: 10 }, { commandTimeoutMs })
    await clock.settle(open(1))
    const { client } = connect(['n1'], { commandTimeoutMs })
    await t.rejects(clock.settle(client.read.count({})), {
      code: 'STORE_UNREACHABLE',
      message: /has started empty/,
    })
  })
