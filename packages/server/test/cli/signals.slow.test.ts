import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { supportedFeatures } from '@quorate/controller'
import t from 'tap'
import { connectControllers } from '../../src/admin/controllers.ts'
import { formatDirectory } from '../../src/directory/format-directory.ts'
import { start } from './quorate.ts'
import { singleNode } from './single-node.ts'

t.test('the first signal stops a node in order, the second at once', async (t) => {
  const port = await freePort()
  const directory = t.testdir({
    'node.yaml': singleNode(port, 'controlledShutdownTimeoutMs: 600000'),
  })
  await formatDirectory({ directory: join(directory, 'data'), clusterId: 'signals', nodeId: 1 })
  const node = start(['start', '--config', join(directory, 'node.yaml')])
  t.teardown(() => node.kill())
  await node.printed('"msg":"ready"')
  // Another broker, which never reads that this one leads nothing any more: the orderly stop waits for as long as it may.
  await using client = await connectControllers({ bootstrap: `127.0.0.1:${port}` })
  const other = {
    brokerId: 2,
    clusterId: 'signals',
    incarnationId: 'other',
    listeners: [],
    logDirs: ['other'],
  }
  const { brokerEpoch } = await client.execute.registerBroker({ ...other, features: [...supportedFeatures] })
  await client.execute.heartbeat({ brokerId: 2, brokerEpoch, currentMetadataOffset: brokerEpoch })

  node.child.kill('SIGTERM')
  await node.printed('"msg":"stopping"')
  node.child.kill('SIGTERM')
  t.equal((await node.outcome).code, 128 + 15)
})
