import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { advanceStore } from '@quorate/store'
import { findEtcd, findEtcdctl, noEtcdctl, notInstalled, startEtcd } from '@quorate/testkit/etcd'
import t from 'tap'
import { checkUnarchivedWrites, checkUnrecordedFork } from '../../store/test/support/lineage-end.ts'
import { people } from '../../store/test/support/people.ts'
import { etcd } from '../src/index.ts'

const skip = findEtcd() === undefined ? notInstalled : findEtcdctl() === undefined && noEtcdctl

for (const [fault, check] of Object.entries({
  'unarchived writes': checkUnarchivedWrites,
  'an unrecorded fork': checkUnrecordedFork,
}))
  t.test(`a restore warns of ${fault} before advanceStore`, { skip }, async (t) => {
    await using servers = new AsyncDisposableStack()
    const original = servers.use(await startEtcd())
    const storeIn = ({ endpoints }: typeof original) => ({ log: etcd({ endpoints, name: 'a' }) })
    await check(t, {
      before: () => [storeIn(original)],
      async copy(root) {
        const snapshot = `${root}/snapshot`
        await promisify(execFile)('etcdctl', [
          `--endpoints=${original.endpoints[0]}`,
          'snapshot',
          'save',
          snapshot,
        ])
        return storeIn(servers.use(await startEtcd(1, undefined, undefined, [], snapshot)))
      },
      async jump() {
        await advanceStore(people, storeIn(original))
        return storeIn(original)
      },
    })
  })
