import { table } from '@quorate/store/core'
import { z } from 'zod'
import { endPoint, supportedFeature } from './brokers.ts'

/** KRaft's RegisterControllerRecord: a controller's addresses and supported features. */
export const controllers = table(
  27,
  {
    controllerId: z.int(),
    /** Unique for each start of the controller's process. */
    incarnationId: z.string(),
    endPoints: z.array(endPoint),
    features: z.array(supportedFeature),
  },
  { key: 'controllerId' },
)
