import type { TypedShardClient } from '../../../src/index.ts'
import type { service } from './definition.ts'

const times = <Item>(length: number, item: Item) => Array<Item>(length).fill(item)

/** Calls that cost a server far more memory than their bytes, in this order, each with its outcome. */
export function heavyCalls({ execute, read }: TypedShardClient<typeof service>) {
  const zeros = { length: 1_000_000 }
  return [
    [
      'a row of a million numbers, also as the result',
      'ok',
      async () => (await execute.series('s', zeros), execute.zeros('s', zeros)),
    ],
    ['a query for that row', 'ok', () => read.series('s', { times: 1 })],
    [
      '13 rows of 86,400 numbers',
      'ok',
      async () => (await execute.series('d', { length: 86_400 }), read.series('d', { times: 13 })),
    ],
    [
      '500,000 empty objects',
      'SHARD_INPUT_TOO_LARGE',
      () => execute.check('k', { items: times(500_000, {} as never) }),
    ],
    [
      '900,000 invalid strings',
      'SHARD_INPUT_TOO_LARGE',
      () => execute.check('k', { words: times(900_000, '') }),
    ],
    [
      '99,999 empty objects',
      'SHARD_INPUT_INVALID',
      () => execute.check('k', { items: times(99_999, {} as never) }),
    ],
    [
      '99,999 strings that each fail three checks',
      'SHARD_INPUT_INVALID',
      () => execute.check('k', { words: times(99_999, '') }),
    ],
    [
      'a query for 1,500 rows of 1 MB',
      'SHARD_LIMIT_EXCEEDED',
      async () => (await execute.text('t', zeros), read.texts('t', { times: 1_500 })),
    ],
  ] as const
}
