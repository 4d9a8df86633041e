import { table } from '@quorate/store/core'
import { z } from 'zod'

/** KRaft's FeatureLevelRecord: a finalized feature level. A feature without a row is at level 0, which is disabled. */
export const features = table(12, { name: z.string(), featureLevel: z.int() }, { key: 'name' })
