import t from 'tap'
import { spareVoters } from '../../../src/node/status/spare-voters.ts'

const range = (length: number): number[] => Array.from({ length }, (_, index) => index)
const subsets = <Item>(all: readonly Item[]): Item[][] =>
  range(2 ** all.length).map((bits) => all.filter((_, index) => (bits >> index) % 2 === 1))

for (const count of [1, 2, 3, 4, 5])
  t.test(
    `of ${count} voters, those beyond a majority of the largest connected group are spare`,
    async (t) => {
      const ids = range(count)
      const links = ids.flatMap((one) => range(one).map((other) => (other % 2 ? [one, other] : [other, one])))
      const wrong = subsets(links).flatMap((cuts) =>
        [-1, 0].flatMap((unsteady) => {
          const voters = ids.map((id) => ({
            id,
            isSteady: id !== unsteady,
            doubts: cuts.filter(([from]) => from === id).map(([, to]) => to!),
          }))
          const isConnected = (group: number[]): boolean =>
            !group.includes(unsteady) && !cuts.some((cut) => cut.every((id) => group.includes(id)))
          const largest = Math.max(
            ...subsets(ids)
              .filter(isConnected)
              .map(({ length }) => length),
          )
          return spareVoters(voters) === Math.max(0, largest - Math.floor(count / 2) - 1) ? [] : [voters]
        }),
      )
      t.same(wrong, [])
    },
  )
