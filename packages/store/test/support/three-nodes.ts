import { until } from '@quorate/testkit'
import type { Test } from 'tap'
import { openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { threePlaces } from '../programs/everywhere.ts'
import { inside } from './inside.ts'

/** Three voters that can be restarted with other definitions and options. */
export async function threeNodes(t: Test) {
  // Registered first, so that the nodes close before their directory is removed.
  t.teardown(() => Promise.all([...nodes.values()].map((node) => node.close())))
  const nodes = new Map<number, Any>()
  const { path, peers } = await threePlaces(t)
  /** The coded warnings and errors of all nodes. */
  const logged: { readonly id: number; readonly code: string; readonly message: string }[] = []
  const open = async (id: number, definition: Any, options: object = {}): Promise<Any> => {
    await nodes.get(id)?.close()
    const log = ({ code }: Any, message: string): void =>
      void (code?.startsWith('STORE_') && logged.push({ id, code, message }))
    const logger = { debug() {}, info() {}, warn: log, error: log }
    const node = await openStore(definition, {
      path: `${path}/${id}`,
      id,
      peers,
      logger,
      ...options,
    })
    nodes.set(id, node)
    return node
  }
  /** Waits until a node has announced the definition and the options that it was opened with. */
  const announced = async (id: number): Promise<void> => {
    const node = nodes.get(id)
    const facts = `"definition":"${inside(node).engine.schema.checksum}","maxImageBytes":${inside(node).parts.limits.maxImageBytes}`
    await until(() => inside(node).replicated().memberSchemas.get(id)?.includes(facts))
  }
  return {
    logged,
    peers,
    open,
    node: (id: number): Any => nodes.get(id),
    /** Opens all three, with node 3 as their leader. */
    async openAll(definition: Any, optionsOf: (id: number) => object = () => ({})): Promise<void> {
      await Promise.all([1, 2, 3].map((id) => open(id, definition, optionsOf(id))))
      await nodes.get(3).members.transferLeadership(3)
      for (const id of [1, 2, 3]) await announced(id)
    },
    async upgrade(id: number, definition: Any): Promise<Any> {
      const node = await open(id, definition)
      await announced(id)
      return node
    },
    /** Waits until a code has been logged. */
    reported: (code: string) => until(() => logged.some((entry) => entry.code === code)),
  }
}
