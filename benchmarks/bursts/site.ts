import { join, resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { connectStore } from '@quorate/store'
import { Process } from '@quorate/testkit'
import { freeAddresses } from '../quorum/go-peer.ts'
import { onCheckout, thisCheckout } from '../report/checkout.ts'
import { inDirectory } from '../report/in-directory.ts'
import type { ClientsOperations, ClientsTask } from './clients.ts'
import { definitionOn, upTo } from './definition.ts'
import type { NodeOperations, NodeTask } from './node.ts'
import { transportOption } from './transports.ts'
import type { Usage } from './usage.ts'

export interface SiteOptions extends Partial<Pick<NodeTask, 'storage' | 'tableCacheBytes'>> {
  readonly voters?: number
  readonly heapMebibytes?: number
  /** The checkouts whose packages the processes use. */
  readonly nodesOn?: string
  readonly clientsOn?: string
  /** The transport of an example: WebSockets, or NATS with the address of its server. @default TCP */
  readonly over?: { readonly nats?: string }
}

/** A store and its clients, as processes. */
export interface Site {
  /** The leader. */
  readonly node: Process<NodeOperations, NodeTask>
  readonly clients: Process<ClientsOperations, ClientsTask>
  /** What the leader uses during `action`. @throws if an election happens */
  readonly measure: (action: () => Promise<unknown>) => Promise<Usage>
  /** Runs `action` while another client writes, with the default timeout. @throws if a write fails */
  readonly besideWrites: (action: Promise<unknown>) => Promise<void>
  readonly restart: () => Promise<void>
}

export function withSite<Result>(
  options: SiteOptions,
  use: (site: Site) => Promise<Result>,
): Promise<Result> {
  const {
    voters = 1,
    heapMebibytes = 256,
    nodesOn = thisCheckout,
    clientsOn = thisCheckout,
    over,
    ...tables
  } = options
  const exampleOn = (checkout: string) => over && { ...over, checkout: resolve(checkout) }
  return inDirectory(async (directory) => {
    const addresses = over?.nats ? upTo(voters).map((index) => `voter-${index}`) : await freeAddresses(voters)
    const peers = Object.fromEntries(addresses.map((address, index) => [index + 1, address]))
    const nodes = addresses.map((_, index): Site['node'] => {
      const home = join(directory, `voter-${index + 1}`)
      return new Process(join(import.meta.dirname, 'node.ts'), home, {
        task: {
          id: index + 1,
          path: join(home, 'data'),
          peers,
          storage: 'memory',
          example: exampleOn(nodesOn),
          ...tables,
        },
        execArgv: ['--expose-gc', `--max-old-space-size=${heapMebibytes}`, ...onCheckout(nodesOn)],
      })
    })
    const node = nodes[0]!
    const clients: Site['clients'] = new Process(
      join(import.meta.dirname, 'clients.ts'),
      join(directory, 'clients'),
      {
        task: { peers, example: exampleOn(clientsOn) },
        execArgv: onCheckout(clientsOn),
      },
    )
    try {
      await Promise.all([...nodes, clients].map((each) => each.start()))
      await node.call('lead')
      return await use({
        node,
        clients,
        async measure(action) {
          await node.call('begin')
          await action()
          return node.call('end')
        },
        async besideWrites(action) {
          const option = await transportOption(exampleOn(thisCheckout))
          await using _transport = over?.nats ? (option.transport as AsyncDisposable) : undefined
          await using writer = connectStore(definitionOn('memory'), { ...option, peers })
          const ended = action.then(() => true)
          while (!(await Promise.race([ended, setTimeout(100, false)])))
            await writer.execute.put({ id: 'other', bytes: 1 })
        },
        async restart() {
          await node.call('close')
          await node.restart()
        },
      })
    } finally {
      await Promise.all([...nodes, clients].map((each) => each.kill()))
    }
  })
}
