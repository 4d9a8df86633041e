import { finalBatch } from '../../protocol/batch-codec.ts'
import { StoreCopy, type StoreCopyOptions } from '../../node/replica/store-copy.ts'
import type { StoreNode } from '../../assembly/store-node.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import type { Engine } from '../../state-machine/engine.ts'
import { assertNotHalfSecured } from './half-secured.ts'
import { openMember } from './open-member.ts'
import { openNode, openOrdering } from './open-node.ts'
import { parseStoreOptions, type StoreOptions, type ValidOptions } from './options.ts'
import { recordSecurity } from './store-security.ts'

/**
 * Opens a node that executes no command, and confirms no barrier of another member, until `prepare` has resolved. `prepare` may
 * replace the whole state through `copy`. If it throws, the node is closed.
 */
export async function openGated<D extends Definition>(
  engine: Engine<D>,
  options: ValidOptions,
  code: StoreCopyOptions['code'],
  prepare: (copy: StoreCopy, node: StoreNode<D>) => Promise<void>,
): Promise<StoreNode<D>> {
  const { clock, random } = options
  let isCopying = true
  const ordering = await (options.kind === 'member'
    ? openMember(options, engine.outline, () => isCopying)
    : openOrdering(options, engine.outline))
  const copy = new StoreCopy({ ordering, clock, random, code })
  const node = await openNode(engine, ordering, options, (follower) => copy.follow(follower))
  try {
    await prepare(copy, node)
    node.parts.archiver?.copied()
    isCopying = false
    copy.finish()
    await node.types.decide(false)
    recordSecurity(node.declared, options)
    return node
  } catch (error) {
    await node.close()
    throw error
  }
}

/** Waits until `node` leads a store without records. @throws the error of `copy` otherwise */
export async function takeOverEmpty<D extends Definition>(
  copy: StoreCopy,
  node: StoreNode<D>,
): Promise<void> {
  const assertEmpty = (): void => {
    const { state, last } = node.replicated()
    if (state.offset > 0 || last.id === finalBatch)
      throw copy.error(
        `it already holds a store, at offset ${state.offset}. Use an empty directory or a new name`,
      )
  }
  assertEmpty()
  await copy.leads()
  assertEmpty()
}

/** Validates the target of a move or a restore. @throws TypeError that names the function `caller` */
export function parseTargetOptions(given: StoreOptions, caller: string): ValidOptions {
  const options = parseStoreOptions(given)
  assertNotHalfSecured(options, caller)
  // Another voter could be elected meanwhile, and would execute commands on half of the state.
  if (options.kind === 'member' && Object.keys(options.peers).join() !== String(options.id))
    throw new TypeError(`${caller}: \`peers\` must name this node alone; the other nodes join afterwards`)
  return options
}
