/** The instructions of the hot paths, which Valgrind counts. Unlike times, they hardly depend on what else the machine does. */
import { count } from './instructions/count.ts'
import { paths } from './instructions/paths.ts'
import { thisCheckout } from './report/checkout.ts'
import type { Benchmark } from './table.ts'

export const benchmark: Benchmark = async function* ({ release, path }) {
  const names = Object.keys(paths).filter((name) => path === undefined || name === path)
  if (names.length === 0) throw new Error(`--path takes one of ${Object.keys(paths).join(', ')}`)
  for (const name of names)
    yield {
      row: paths[name]!.row,
      unit: 'instructions',
      value: await count(name, thisCheckout),
      peer: 'the earlier release',
      peerValue: release === undefined ? NaN : await count(name, release),
      target: 1.05,
      promise: 'at most',
    }
}
