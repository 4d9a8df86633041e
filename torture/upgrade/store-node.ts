/** A node or a client of a store. The campaign also copies this file into a release's checkout, so it imports only packages. */
import { command, connectStore, event, openStore, table } from '@quorate/store'
import { postgresql } from '@quorate/store-postgresql'
import { readTask, reportFailure, serve } from '@quorate/testkit'
import { Pool, type PoolConfig } from 'pg'
import { z } from 'zod'

/** What a process runs. */
export interface StoreTask {
  /** Absent for a client. */
  readonly id?: number
  readonly path: string
  readonly peers: Record<number, string>
  /** The values of an enum in the rows and events. */
  readonly plans: readonly string[]
  /** @default the nodes form a quorum */
  readonly database: PoolConfig | undefined
}

const { id, path, peers, database, plans } = readTask() as StoreTask

const fields = { key: z.string(), cents: z.number().transform((dollars) => Math.round(dollars * 100)) }
const payments = table(1, { ...fields, plan: z.enum(plans) }, { key: 'key', writes: 'output' })
const Paid = event(2, { key: z.string(), plan: z.enum(plans) })
const pay = command({ payments, Paid }, fields, (tx, payment, { offset }) => {
  const plan = payment.key.startsWith('team/') && plans.includes('team') ? 'team' : 'paid'
  tx.payments.set({ ...payment, plan })
  tx.Paid({ key: payment.key, plan })
  return offset
})
const definition = { payments, Paid, pay }

const node = id === undefined ? undefined : await openNode(id)
const caller = node ?? connectStore(definition, { peers })
void node?.failed.then(reportFailure)

function openNode(own: number) {
  if (database === undefined) return openStore(definition, { id: own, peers, path, history: 'permanent' })
  const log = postgresql({ pool: new Pool(database), name: 'payments', listen: peers[own]! })
  return openStore(definition, { log, indexPath: path, history: 'permanent' })
}

const operations = {
  /** Pays four dollars. A repeated key has no effect. @returns a fencing token */
  pay: (key: string) => caller.execute.pay({ key, cents: 4 }, { idempotencyKey: key }),
  /** Makes this voter the leader. */
  async lead(): Promise<void> {
    if (node!.members.view().leaderId !== id) await node!.members.transferLeadership(id)
  },
  /** The rows and the keys of the events on this node. */
  async contents() {
    await node!.barrier()
    const events = await Array.fromAsync(node!.events({ types: ['Paid'] }), ({ data }) => data.key)
    return { rows: [...node!.image.payments], events }
  },
  close: () => caller.close(),
}

/** What a process can be asked to do. */
export type StoreOperations = typeof operations

serve(operations)
