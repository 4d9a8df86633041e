// Virtual time.
import t from 'tap'
import { bucketConformance } from '../../../src/conformance/index.ts'
import { describeArchive, directoryBucket } from '../../../src/index.ts'
import { places } from '../../programs/everywhere.ts'
import { archivesThroughFailover } from '../../programs/archive.ts'
import { archived, MemoryBucket } from '../../support/archiving.ts'
import { people } from '../../support/people.ts'
import { threeNodes } from '../../support/three-nodes.ts'

const root = t.testdir()
let count = 0
bucketConformance({
  test: (name, run) => t.test(`a directory: ${name}`, (t) => t.resolves(run())),
  create: () => directoryBucket(`${root}/${++count}`),
})

for (const place of places.slice(1)) archivesThroughFailover(place)

t.test(
  'a leader that alone cannot reach the bucket reports no gap, because a follower has sent its writes',
  async (t) => {
    const nodes = await threeNodes(t)
    const [bucket, leaders] = [new MemoryBucket(), new MemoryBucket()]
    leaders.objects = bucket.objects
    await nodes.openAll(people, (id) => ({
      archive: id === 3 ? { bucket: leaders, maxBacklogBytes: 20_000 } : { bucket },
    }))
    const store = nodes.node(3)
    await store.execute.note({ user: 'ann', text: 'first' })
    await archived(store)
    leaders.isAway = true
    for (let count = 0; count < 8; count++) await store.execute.note({ user: 'ann', text: 'x'.repeat(5_000) })
    await nodes.node(1).barrier()
    await archived(nodes.node(1))
    leaders.isAway = false
    await store.execute.note({ user: 'ann', text: 'last' })
    await archived(store)
    t.notOk(nodes.logged.some(({ code }) => code === 'STORE_ARCHIVE_GAP'))
    t.match(await describeArchive({ bucket }), [{ bases: { length: 1 }, gaps: { length: 0 } }])
  },
)
