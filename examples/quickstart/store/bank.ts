import { command, event, openStore } from '@quorate/store'
import { z } from 'zod'

const deposit = { account: z.string(), receipt: z.int() }
const Deposited = event(1, deposit, { tags: ({ account }) => [`account:${account}`], tagsVersion: 1 })

/** The definition of the demonstration's store. */
export const bank = {
  Deposited,
  deposit: command({ Deposited }, deposit, (tx, input) => tx.Deposited(input)),
}

/** The options that differ between the nodes. */
export interface BankNode {
  readonly id: number
  readonly path: string
  readonly peers: Readonly<Record<number, string>>
}

/** Runs one node in a child process. It responds to every message with the receipts in its own copy of the events. */
export async function runNode(node: BankNode): Promise<void> {
  const store = await openStore(bank, {
    ...node,
    clusterId: 'bank',
    history: 'permanent',
    shed: true,
    commandTimeoutMs: 30_000,
    logger: console,
  })
  const respond = async (): Promise<void> => {
    await store.barrier()
    process.send?.(await Array.fromAsync(store.events(), ({ data }) => data.receipt))
  }
  process.on('message', () => void respond())
  process.send?.('ready')
  throw await store.failed
}
