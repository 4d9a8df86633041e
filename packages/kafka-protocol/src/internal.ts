/**
 * What only Quorate's own packages need. These names are outside the compatibility promise: any release may change or remove them.
 *
 * @packageDocumentation
 */
export type { Dialect } from './codec/reader.ts'
export { array, struct, structs } from './codec/composites.ts'
export {
  bool,
  bytes,
  int16,
  int32,
  int64,
  int8,
  records,
  string,
  uuid,
  zeroUuid,
} from './codec/primitives.ts'
export { dialectOf } from './codec/api.ts'
