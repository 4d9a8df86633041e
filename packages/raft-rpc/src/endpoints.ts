import { z } from 'zod'

/** Where a node listens, by the name of a listener: what a transport needs to reach it, in its own form. */
export const endpointsSchema = z
  .record(z.string().min(1).max(64), z.string().min(1).max(255))
  .refine((endpoints) => Object.keys(endpoints).length <= 8, 'a node may have at most eight endpoints')
  .readonly()
