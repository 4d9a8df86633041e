import { access, rm } from 'node:fs/promises'
import { sleep } from '@quorate/base'
import { syncDirectory } from '@quorate/base/durable-file'
import type { StoreNode } from '../../assembly/store-node.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import type { Engine } from '../../state-machine/engine.ts'
import { writeJson } from './durable-file.ts'
import { layoutOf } from './identity.ts'
import { openGated } from './open-gated.ts'
import type { ValidOptions } from './options.ts'
import { writeAdvanced } from './write-advanced.ts'

/*
 * A recovery loses the records that only other nodes had, so the offset must jump ahead. `recoverStore` has no definition and
 * cannot build the state. It leaves a marker, and the next `openStore` writes the jump before it executes any command.
 */

const pollMs = 10

/** Whether the store in `path` was recovered and has not been opened since. */
export async function hasRecoveryMarker(path: string): Promise<boolean> {
  // Opening the directory reports why it cannot be read.
  return access(layoutOf(path).recovered).then(
    () => true,
    () => false,
  )
}

/** Creates or removes the marker, durably. */
export async function setRecoveryMarker(path: string, isPresent: boolean): Promise<void> {
  if (isPresent) return writeJson(layoutOf(path).recovered, { version: 1 })
  await rm(layoutOf(path).recovered, { force: true })
  await syncDirectory(path)
}

/** Opens a store that has the marker, moves its offset ahead, and removes the marker. */
export function openRecovered<D extends Definition>(
  engine: Engine<D>,
  options: ValidOptions,
  path: string,
): Promise<StoreNode<D>> {
  return openGated(engine, options, 'STORE_RESTORE_FAILED', async (copy, node) => {
    // Other voters mean that `recoverStore` crashed before it changed the log.
    const isAlone = (): boolean => {
      const { directoryId, members } = node.members.view()
      return members.every((member) => !member.isVoter || member.directoryId === directoryId)
    }
    while (!copy.isLeader && isAlone()) await sleep(options.clock, pollMs)
    if (isAlone()) await writeAdvanced(copy, node, node.replicated(), 0)
    await setRecoveryMarker(path, false)
  })
}
