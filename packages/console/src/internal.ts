/**
 * What only Quorate's own packages need. These names are outside the compatibility promise: any release may change or remove them.
 *
 * @packageDocumentation
 */
export { lagText, partitionLag, totalLag } from './lag.ts'
export type { LogRange } from './lag.ts'
