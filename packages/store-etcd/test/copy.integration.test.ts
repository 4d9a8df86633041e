import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { findEtcd, findEtcdctl, noEtcdctl, notInstalled, startEtcd } from '@quorate/testkit/etcd'
import t from 'tap'
import { checkCopy } from '../../store-postgresql/test/support/copy.ts'
import { etcd } from '../src/index.ts'

const skip = findEtcd() === undefined ? notInstalled : findEtcdctl() === undefined && noEtcdctl

t.test('the first command on a restored snapshot leaves the original unchanged', { skip }, async (t) => {
  await using servers = new AsyncDisposableStack()
  const { endpoints } = servers.use(await startEtcd())
  const options = { name: 'a', listen: '127.0.0.1:0' }
  await checkCopy(t, etcd({ ...options, endpoints }), async () => {
    const snapshot = join(t.testdir(), 'snapshot')
    await promisify(execFile)('etcdctl', [`--endpoints=${endpoints[0]}`, 'snapshot', 'save', snapshot])
    const copy = servers.use(await startEtcd(1, undefined, undefined, [], snapshot))
    return etcd({ ...options, endpoints: copy.endpoints })
  })
})
