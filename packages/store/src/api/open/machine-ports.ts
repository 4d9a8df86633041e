import { utimes } from 'node:fs/promises'
import { errorCode, systemClock } from '@quorate/base'
import { syncDirectory } from '@quorate/base/durable-file'
import type { MachinePorts } from '../../node/status/vitals.ts'
import { layoutOf } from './identity.ts'
import type { ValidOptions } from './options.ts'
import { sharedListenerOf } from '../../backends/shared/shared-ordering.ts'

/** The real machine of a node. */
export function machineOf(options: ValidOptions): MachinePorts {
  const member = options.kind === 'member' ? options : undefined
  const directory = member?.path === undefined ? undefined : layoutOf(member.path).log
  const shared = options.kind === 'ordered' ? sharedListenerOf(options.log) : undefined
  return {
    clock: systemClock,
    probeDisk: directory === undefined ? undefined : () => touch(directory),
    transports: [member, shared, ...options.clientListeners].flatMap((listener) => listener?.transport ?? []),
  }
}

/** A sync without a change need not reach the disk. This change takes no room. */
async function touch(directory: string): Promise<void> {
  const seconds = systemClock.wallTime() / 1_000
  await utimes(directory, seconds, seconds).catch((error: unknown) => {
    // Only the owner may set the times, and a node may have its access through the group.
    if (errorCode(error) !== 'EPERM') throw error
  })
  await syncDirectory(directory)
}
