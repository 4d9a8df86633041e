import type { KeyText } from './block-keys.ts'
import type { TableBlocks } from './table-blocks.ts'

/** A read of LevelDB: lookups of the keys from `low` to `high`, or an iterator over them. Both bounds are inclusive. */
export interface Access {
  readonly kind: 'get' | 'forward' | 'reverse'
  readonly low: KeyText
  readonly high: KeyText
  /** The most keys that an iterator yields. */
  readonly limit: number
}

/**
 * Checks the blocks of one table that LevelDB parses for `access`.
 *
 * @returns `access` without the keys that it cannot reach, because this table alone fills its limit
 * @throws RangeError for a malformed block
 */
export function checkAccess(blocks: TableBlocks, access: Access): Access {
  if (access.kind === 'forward') return checkForward(blocks, access)
  if (access.kind === 'reverse') return checkReverse(blocks, access)
  const last = blocks.find(access.high)
  for (let block = blocks.find(access.low); block <= last; block += 1) blocks.check(block)
  return access
}

/** The iterator stops on the first key that it does not yield. */
function checkForward(blocks: TableBlocks, access: Access): Access {
  let previous: KeyText | undefined
  let passed = 0
  for (let block = blocks.find(access.low); block < blocks.count; block += 1)
    for (const { key, isDeletion } of blocks.keys(block)) {
      const isVisible = !isDeletion && key !== previous
      previous = key
      if (!isVisible || key < access.low) continue
      if (key > access.high) return access
      if ((passed += 1) > access.limit) return { ...access, high: key }
    }
  return access
}

/** The iterator first seeks the key after its range. It ends one key beyond the first that it does not yield. */
function checkReverse(blocks: TableBlocks, access: Access): Access {
  let previous: KeyText | undefined
  let passed = 0
  let outside = 0
  checkForward(blocks, { ...access, low: access.high })
  for (let block = blocks.find(access.high); block >= 0; block -= 1)
    for (const { key, isDeletion } of blocks.keys(block).toReversed()) {
      if (isDeletion || key === previous || key >= access.high) continue
      previous = key
      if (key < access.low && (outside += 1) > 1) return access
      if ((passed += 1) > access.limit + 1) return { ...access, low: key }
    }
  return access
}
