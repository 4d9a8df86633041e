import { PassThrough } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { openMemoryLog } from '@quorate/log/memory'
import { z } from 'zod'
import { backupStore, command, openStore, type Store, table } from '../../src/index.ts'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'

const accounts = table(1, { id: z.int(), balance: z.int() }, { key: 'id' })
const open = command({ accounts }, { count: z.int() }, (tx, { count }) => {
  for (let id = 0; id < count; id++) tx.accounts.set({ id, balance: 0 })
})
const transfer = command({ accounts }, { from: z.int(), to: z.int() }, (tx, { from, to }) => {
  tx.accounts.edit(from).balance -= 1
  tx.accounts.edit(to).balance += 1
})

/** Accounts whose balances sum to 0 in every consistent image. */
export const bank = { accounts, open, transfer }

/** A bank in memory with `count` accounts. */
export async function openBank(count: number): Promise<Store<typeof bank>> {
  const store = await openStore(bank, { log: localOrdering({ log: await openMemoryLog() }) })
  await store.execute.open({ count })
  return store
}

/** A backup of `store`. */
export async function bytesOf(store: Store<typeof bank>): Promise<Buffer> {
  const stream = new PassThrough()
  const [bytes] = await Promise.all([buffer(stream), backupStore(store, stream)])
  return bytes
}
