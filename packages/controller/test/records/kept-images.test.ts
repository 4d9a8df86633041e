import { seededRandom } from '@quorate/base/testing'
import { stateMachineOf, table } from '@quorate/store'
import t from 'tap'
import { z } from 'zod'
import { type ControllerRecord, emptyImage, foldRecords } from '../../src/index.ts'

t.test(
  'later folds change no earlier image or delta, and each delta has the partitions that differ',
  async (t) => {
    for (const seed of [1, 2, 3]) {
      const random = seededRandom(seed)
      const below = (limit: number) => Math.floor(random() * limit)
      const sizes = [1, 10, 70]
      const state = { replicas: [1, 2, 3], isr: [1, 2, 3], leader: 1, leaderEpoch: 0, partitionEpoch: 0 }
      const created = sizes.flatMap((length, topic): ControllerRecord[] => [
        { type: 'TopicRecord', topicId: `${topic}`, name: `topic-${topic}` },
        ...Array.from({ length }, (_, partitionId) => ({
          type: 'PartitionRecord' as const,
          topicId: `${topic}`,
          partitionId,
          ...state,
        })),
      ])
      const rowsOf = ({ partitions }: ReturnType<typeof emptyImage>) =>
        Array.from(partitions, (row) => JSON.stringify(row))
      const first = foldRecords(emptyImage(), created)
      const folds = [{ ...first, rows: rowsOf(first.image), changed: rowsOf(first.image) }]
      for (let step = 0; step < 150; step++) {
        // A fold may begin at any earlier image.
        const base = below(4) === 0 ? folds[below(folds.length)]! : folds.at(-1)!
        const records = Array.from({ length: 1 + below(3) }, (): ControllerRecord => {
          const topic = below(3)
          return {
            type: 'IsrChange',
            topicId: `${topic}`,
            partitionId: below(sizes[topic]!),
            isr: [1, 2, 3].slice(0, 1 + below(3)),
          }
        })
        const folded = foldRecords(base.image, records)
        const rows = rowsOf(folded.image)
        folds.push({ ...folded, rows, changed: rows.filter((row, index) => row !== base.rows[index]) })
      }
      t.same(
        folds.map(({ image }) => rowsOf(image)),
        folds.map(({ rows }) => rows),
      )
      const changedIn = ({ delta }: (typeof folds)[number]) =>
        Array.from(delta.partitions, ({ after }) => JSON.stringify(after))
      t.same(
        folds.map(changedIn),
        folds.map(({ changed }) => changed),
      )
    }
  },
)

t.test("the bytes in an image are no views of the fold's buffer", async (t) => {
  const bytes = z.instanceof(Uint8Array)
  const files = table(
    1,
    { id: z.int(), bytes, nested: z.array(bytes), plain: z.any(), packed: z.map(z.int(), z.any()) },
    { key: 'id' },
  )
  const machine = stateMachineOf({ files })
  const rowOf = (id: number) => {
    const own = () => new Uint8Array(1 + 37 * id).fill(id)
    const packed = new Map([own(), Buffer.from(own())].entries())
    return { id, bytes: own(), nested: [own()], plain: { text: `${id}`.repeat(id), bytes: own() }, packed }
  }
  const ids = [30, 1, 20, 2, 3]
  const image = ids.reduce(
    (last, id) => machine.fold(last, [{ type: 'files', set: rowOf(id) }]),
    machine.empty,
  )
  t.same(
    ids.map((id) => image.files.get(id)),
    ids.map(rowOf),
  )
})
