import t from 'tap'
import { lagText, type LogRange, partitionLag, totalLag } from '../src/lag.ts'

function totalOf(...partitions: [committed: number | null, range: LogRange | null][]) {
  const rows = partitions.map(([committed, range]) =>
    Object.assign({ committed }, partitionLag(committed, range)),
  )
  const total = totalLag(rows, ({ committed }) => committed !== null)
  return [total.lag, total.maxLag, lagText(total)]
}

t.test('a total states the bounds that are known', async (t) => {
  t.same(totalOf([3, [0, 10]], [null, [4, 4]]), [7, 7, '7'], 'an empty partition')
  t.same(totalOf([3, [0, 10]], [null, [4, 9]]), [7, 12, '7 to 12'], 'records without a commit')
  t.same(totalOf([null, [4, 9]]), [null, 5, '0 to 5'], 'no commit at all')
  t.same(totalOf([3, [0, 10]], [null, null]), [7, null, 'at least 7'], 'no commit and no leader')
  t.same(totalOf([3, [0, 10]], [0, null]), [null, null, undefined], 'a commit and no leader')
  t.same(totalOf([3, [0, 10]], [50, [0, 10]]), [7, 7, '7'], 'a commit beyond the end')
})
