// Own process: it imports other test files, and changes where they run.
import { findEtcd, notInstalled, startEtcd } from '@quorate/testkit/etcd'
import t from 'tap'
import { places, sharedPlace } from '../../store/test/programs/everywhere.ts'
import { etcd } from '../src/index.ts'
import { openStore } from '../../store/test/support/patient.ts'

if (findEtcd() === undefined) t.pass('skipped', { skip: notInstalled })
else {
  const servers = await startEtcd()
  t.teardown(() => servers[Symbol.asyncDispose]())
  const { endpoints } = servers
  let count = 0
  const place = sharedPlace('on etcd', () => {
    const name = `program-${count++}`
    return () => etcd({ endpoints, name, listen: '127.0.0.1:0' })
  })
  places.splice(0, Infinity, place)
  t.test('permanent history is refused because of the quota', (t) =>
    t.rejects(openStore({}, { log: etcd({ endpoints, name: 'events' }), history: 'permanent' }), {
      code: 'STORE_HISTORY_UNSUPPORTED',
      message: /quota/,
    }),
  )
  // The programs of the store's own tests, as they are.
  for (const program of [
    'bank.slow',
    'flags',
    'many-keys.slow',
    'moved',
    'orders',
    'registry',
    'scopes.slow',
  ])
    await import(`../../store/test/programs/${program}.test.ts`)
}
