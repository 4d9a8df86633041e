// Virtual time.
import { freeAddress } from '@quorate/base/testing'
import { openStore } from '@quorate/store'
import t from 'tap'
import { openMonitor } from '../../src/index.ts'
import { common, definition } from '../notes.ts'

t.test('the console lists no consumers until its node has caught up', async (t) => {
  const options = { ...common, peers: { 1: await freeAddress() } }
  await using monitor = await openMonitor({ port: 0 })
  await using store = await openStore(definition, { ...options, monitor })
  const statusOf = async (path: string): Promise<number> => {
    const response = await fetch(`http://${monitor.address}${path}`)
    await response.text()
    return response.status
  }
  t.same(await Promise.all(['/api/consumers', '/api/overview', '/metrics'].map(statusOf)), [503, 200, 200])
  await using _ = await openStore(definition, { ...options, id: 1, path: t.testdir() })
  await store.barrier()
  t.equal(await statusOf('/api/consumers?search=a'), 200)
})
