// Virtual time.
import { cpSync } from 'node:fs'
import { silentLogger as logger } from '@quorate/base'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { advanceStore, backupStore, openStore, recoverStore, restoreStore } from '../../../src/index.ts'
import {
  checkUnarchivedWrites,
  checkUnrecordedFork,
  endLineage,
  type JumpingBackend,
} from '../../support/lineage-end.ts'
import { people } from '../../support/people.ts'

const advanced: JumpingBackend = {
  before: (root) => [{ path: `${root}/store` }],
  async jump(root) {
    await advanceStore(people, { path: `${root}/store`, logger })
    return { path: `${root}/store` }
  },
  async copy(root) {
    cpSync(`${root}/store`, `${root}/copy`, { recursive: true })
    return { path: `${root}/copy` }
  },
}

const advancedTwice: JumpingBackend = {
  ...advanced,
  jump: (root) => advanced.jump(root).then(() => advanced.jump(root)),
}

const fromBackup: JumpingBackend = {
  ...advanced,
  async jump(root) {
    await using store = await openStore(people, { path: `${root}/store`, logger })
    await backupStore(store, `${root}/backup`)
    await using _ = await restoreStore(people, `${root}/backup`, { path: `${root}/new`, logger })
    return { path: `${root}/new` }
  },
}

const recovered: JumpingBackend = {
  before(root) {
    const network = memoryNetwork()
    const peers = { 1: 'one', 2: 'two', 3: 'three' }
    return [1, 2, 3].map((id) => ({ path: `${root}/${id}`, id, peers, transport: network.transport() }))
  },
  async jump(root) {
    await recoverStore({ path: `${root}/1`, reason: 'two disks are lost', acceptDataLoss: true })
    return recovered.before(root)[0]!
  },
}

for (const [jump, backend] of Object.entries({
  'a recovery': recovered,
  advanceStore: advanced,
  'two jumps': advancedTwice,
  'the restore of a backup': fromBackup,
}))
  t.test(`a restore needs an offset to omit the writes that were not archived before ${jump}`, (t) =>
    checkUnarchivedWrites(t, backend),
  )

t.test('a restore by time refuses a fork that a jump has kept from being recorded', (t) =>
  checkUnrecordedFork(t, advanced),
)

t.test('a restore does not warn if the lineage has every write before the jump', async (t) => {
  const { time, restored } = await endLineage(t, advancedTwice, [])
  t.same(await restored({ until: time }), ['shared'])
})

t.test('a restore of the writes that a rollback has lost does not warn', async (t) => {
  const { time, restored } = await endLineage(t, advanced, [], ['lost'])
  t.same(await restored({ until: time }), ['lost,shared'])
})
