import t from 'tap'
import { BatchAssembly } from '../../../src/driver/peers/batch-assembly.ts'
import type { FetchRequest, FetchResponse } from '../../../src/messages.ts'

const request = { epoch: 3, fetchOffset: 7 } as FetchRequest

/** Adds the bytes `from` to `to` of `text`. */
function add(assembly: BatchAssembly, from: number, to: number, text = 'abcdef', epoch = 3): FetchResponse {
  const payload = Buffer.from(text.slice(from, to))
  const batch = { baseOffset: 7, count: 1, epoch, timestampMs: 0, attributes: 0, payload }
  const batchPart = { batch, position: from, totalBytes: text.length }
  return assembly.add(request, { type: 'fetch', epoch, highWatermark: 9, batches: [], batchPart }, batchPart)
}

const textOf = ({ batches }: FetchResponse): string =>
  batches.map(({ payload }) => Buffer.from(payload).toString()).join()

t.test(
  'repeated, overlapping and early parts give the batch once it is whole, and commit nothing before',
  async (t) => {
    const assembly = new BatchAssembly()
    t.match(add(assembly, 0, 2), { highWatermark: 7, batchPart: { position: 0 } })
    t.equal(add(assembly, 0, 2).batchPart, undefined)
    t.equal(textOf(add(assembly, 4, 6)), '')
    t.equal(assembly.positionFor(request), 2)
    add(assembly, 1, 4)
    const last = add(assembly, 4, 6)
    t.same([textOf(last), last.highWatermark], ['abcdef', 9])
  },
)

t.test('a whole batch that the core has dropped costs one more byte', async (t) => {
  const assembly = new BatchAssembly()
  add(assembly, 0, 6)
  t.equal(assembly.positionFor(request), 5)
  t.equal(textOf(add(assembly, 5, 6)), 'abcdef')
})

t.test('the parts of two leaders are never joined', async (t) => {
  const assembly = new BatchAssembly()
  add(assembly, 0, 3)
  t.equal(textOf(add(assembly, 3, 6, 'uvwxyz', 4)), '')
  t.equal(assembly.positionFor({ ...request, epoch: 4 }), 0)
})
