// Virtual time.
import { until } from '@quorate/testkit'
import t from 'tap'
import { parseChunkName } from '../../src/features/archive/format/names.ts'
import { describeArchive, moveStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { write } from '../support/archive-copies.ts'
import { archived, archiving, contentsOf } from '../support/archiving.ts'

t.test(
  "an archive has no gap if a chunk of a move's target sorts before the last of its source",
  async (t) => {
    const { open, root, bucket, options, restored } = archiving(t, {}, {})
    const points = new Map<number, object>()
    const keepPoint = async (store: Any) => {
      await write(store, `point ${points.size}`)
      points.set(await archived(store), await contentsOf(store))
    }
    await using source = await open()
    await keepPoint(source)
    for (let row = 0; row < 30; row++) await write(source, `row ${row}`)
    await keepPoint(source)
    const { offset } = source
    await using target: Any = await moveStore(source, { ...options, path: `${root}/moved` } as Any)
    await until(() => bucket.names('bases/').length === 2)
    // A purge writes batches without records, and the positions of the target have begun again.
    await target.purge()
    const chunks = () => bucket.names('chunks/').map((name) => parseChunkName(name)!)
    await until(() => chunks().find((chunk) => chunk.offset === offset)!.fromOffset === offset)
    await keepPoint(target)

    for (const [point, contents] of points) t.strictSame(await restored({ until: point }), contents)
    t.strictSame((await describeArchive({ bucket }))[0]!.gaps, [])
  },
)
