// The application that `pnpm check:platforms` runs on each platform. A server passes it the calls of the check.
import { command, event, openStore, table } from '@quorate/store'
import { z } from 'zod'

const money = { account: z.string(), cents: z.int() }
const balances = table(1, money, { key: 'account' })
const Deposited = event(2, money, { tags: ({ account }) => [account], tagsVersion: 1 }).changes(
  { balances },
  (tx, { account, cents }) =>
    tx.balances.set({ account, cents: cents + (tx.balances.get(account)?.cents ?? 0) }),
)
const deposit = command({ Deposited }, money, (tx, input) => tx.Deposited(input))

const calls = {
  pid: () => process.pid,
  async open(options) {
    globalThis.store ??= await openStore({ balances, Deposited, deposit }, options)
  },
  deposit: (cents) => globalThis.store.execute.deposit({ account: 'ann', cents }),
  async read() {
    const { store } = globalThis
    await store.barrier()
    const events = await Array.fromAsync(store.events({ tags: ['ann'] }), ({ data }) => data.cents)
    const balance = store.image.balances.get('ann')?.cents
    return { leaderId: store.members.view().leaderId, balance, events }
  },
}

export async function respond({ call, input }) {
  try {
    return { result: await calls[call](input) }
  } catch (error) {
    return { error: { code: error.code, details: error.details, stack: error.stack } }
  }
}
