import { z } from 'zod'

/** The addresses of a node by listener name, in the transport's format. */
export const endpointsSchema = z
  .record(z.string().min(1).max(64), z.string().min(1).max(255))
  .refine((endpoints) => Object.keys(endpoints).length <= 8, 'a node may have at most eight endpoints')
  .readonly()
