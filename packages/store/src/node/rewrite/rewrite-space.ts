import type { IndexPlace } from '../../event-index/storage.ts'
import type { Replica } from '../replica/replica.ts'

/** What the checks of the free space read. */
export interface SpacePorts {
  readonly place: IndexPlace
  /** See `DiskGuard`. */
  readonly minFreeBytes?: number | undefined
  readonly replica: Pick<Replica, 'purge'>
}

/** A rewrite takes this many times the size of the events: once in the log, and the rest in the new index. */
export const spaceFactor = 4
/** A rewrite does not start or continue with less free space, which is left to commands. */
const reserveBytes = 67_108_864

/** Why a rewrite cannot write `bytes`, if it cannot. */
export async function lackOfSpace(ports: SpacePorts, bytes: number): Promise<string | undefined> {
  const { place, replica, minFreeBytes = reserveBytes } = ports
  // A purge frees space, so it may use half of what commands must leave.
  const reserve = replica.purge?.next ? minFreeBytes / 2 : Math.max(reserveBytes, minFreeBytes)
  const free = (await place.freeBytes?.()) ?? Infinity
  const needed = bytes + reserve
  const [has, needs] = [free, needed].map((each) => Math.ceil(each / 2 ** 20))
  return free < needed
    ? `the rewrite needs ${needs} MiB of free disk space, and this node has ${has} MiB`
    : undefined
}

/** @throws Error */
export async function assertSpace(ports: SpacePorts, bytes: number): Promise<void> {
  const lack = await lackOfSpace(ports, bytes)
  if (lack !== undefined) throw new Error(lack)
}
