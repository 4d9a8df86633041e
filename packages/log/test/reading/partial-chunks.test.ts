import { isDeepStrictEqual } from 'node:util'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { createLog, openLog } from '../../src/index.ts'

t.test('a small read inside a large chunk returns the same batches as a full read', async (t) => {
  const random = seededRandom(7)
  const below = (limit: number) => Math.floor(random() * limit)
  const path = `${t.testdir()}/log`
  await createLog({ path })
  await using log = await openLog({ path })
  const batch = () => ({ payload: Buffer.alloc(below(4) * below(100), below(256)), count: 1 + below(3) })
  for (let write = 0; write < 6; write++) await log.append(Array.from({ length: 300 }, batch))
  const all = await log.read(0, { maxBytes: Infinity })
  t.equal(all.length, 1_800)

  const wrong = []
  for (let read = 0; read < 1_500; read++) {
    const [from, maxBytes] = [below(log.endOffset), below(3) * below(5_000)]
    const rest = all.filter(({ baseOffset, count }) => baseOffset + count > from)
    let bytes = 0
    const over = rest.findIndex(({ payload }, index) => (bytes += payload.length) > maxBytes && index > 0)
    const expected = over < 0 ? rest : rest.slice(0, over)
    if (!isDeepStrictEqual(await log.read(from, { maxBytes }), expected)) wrong.push({ from, maxBytes })
  }
  t.same(wrong, [])
})
