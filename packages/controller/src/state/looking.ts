import { memory } from '@quorate/store/core'
import { beforeAll } from './packed/partition-rows.ts'

/** The cursors of the periodic scans. A new leader starts from the beginning. */
export const looking = memory({}, () => ({ misled: beforeAll, leaderless: beforeAll, empty: beforeAll }))
