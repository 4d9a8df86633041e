// Replacements for the Node.js modules and native addons that an in-memory observer uses. Other imports from them are undefined
// in the page.
import crc from 'crc-32'
import castagnoli from 'crc-32/crc32c.js'

export { dequal as isDeepStrictEqual } from 'dequal'
export const crc32 = (bytes: Uint8Array, before = 0): number => crc.buf(bytes, before) >>> 0
const crc32c = (bytes: Uint8Array, before = 0): number => castagnoli.buf(bytes, before) >>> 0
export const createRequire = () => () => ({ crc32c })
export const channel = () => ({ hasSubscribers: false })
export const inspect = String
