// Virtual time.
import { silentLogger } from '@quorate/base'
import t from 'tap'
import { openStore } from '../../src/index.ts'
import { archived, archiving } from '../support/archiving.ts'
import { people } from '../support/people.ts'

for (const fault of ['missing', 'damaged'])
  t.test(`with a ${fault} head, a restore needs the offset that its error names`, async (t) => {
    const { root, bucket, restore } = archiving(t)
    await using store = await openStore(people, { path: `${root}/store`, archive: { bucket } })
    for (const user of ['ann', 'bob']) {
      await store.execute.describe({ user, text: '' })
      await archived(store)
    }
    const { offset } = store
    await store.close()
    const [head] = bucket.names('heads/') as [string]
    await (fault === 'missing' ? bucket.delete(head) : bucket.put(head, Uint8Array.of(1)))
    const quiet = { logger: silentLogger }
    const refusal = { code: 'STORE_ARCHIVE_GAP', message: /head is missing or damaged/, details: { offset } }
    for (const source of [{}, { until: new Date(8e12) }]) await t.rejects(restore(source, quiet), refusal)
    await using restored = await restore({ until: offset }, quiet)
    t.same([...restored.image.profiles], [...store.image.profiles])
  })
