// Found by `pnpm sim --store`: an exit claimed the last chunk before the fork, so a restore refused its points.
import t from 'tap'
import { chunksApart } from '../../src/features/archive/write/leave.ts'

const nameOf = (offset: number, position: number, from: number) =>
  `chunks/98280b960000/${[offset, position, 1, from, position].map((part) => String(part).padStart(16, '0')).join('-')}`

t.test('a chunk without records may sort before the shared chunk that it follows', async (t) => {
  const chain = [nameOf(3, 57, 0), nameOf(5, 63, 3), nameOf(5, 42, 5)]
  const objects = { chunk: async (name: string) => ({ previous: chain[chain.indexOf(name) - 1] }) }
  const apart = async (own: number, rival: number) =>
    (await chunksApart(objects as never, chain[own], chain[rival]!)).map(({ name }) => chain.indexOf(name))
  t.strictSame(await apart(2, 1), [2])
  t.strictSame(await apart(1, 2), [])
})
