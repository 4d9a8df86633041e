import { z } from 'zod'
import { command, event, refuse, table } from '../../src/index.ts'

const money = { account: z.string(), cents: z.int(), note: z.string().optional() }
const tags = ({ account }: { account: string }) => [`account:${account}`]

const Deposited = event(2, money, { tags })
const Withdrawn = event(3, money, { tags })
const Audited = event(4, {})
const limits = table(1, { account: z.string(), cents: z.int() }, { key: 'account' })

/** The cents of some events, in order. */
export async function centsOf(events: AsyncIterable<{ data: object }>): Promise<unknown[]> {
  return (await Array.fromAsync(events)).map(({ data }) => Reflect.get(data, 'cents'))
}

/** The integers from `from` up to, but not including, `to`. */
export const range = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, index) => from + index)

/** Accounts that exist only as events, and one table. */
export const ledger = {
  limits,
  Deposited,
  Withdrawn,
  Audited,
  deposit: command({ Deposited }, money, (tx, input, at) => (tx.Deposited(input), at.offset)),
  withdraw: command({ Withdrawn, limits }, money, (tx, input, at) => {
    if (input.cents > (tx.limits.get(input.account)?.cents ?? Infinity)) return refuse('above-limit')
    tx.Withdrawn(input)
    return at.offset
  }),
  depositMany: command({ Deposited }, { ...money, count: z.int() }, (tx, { count, ...input }) => {
    for (let index = 0; index < count; index++) tx.Deposited({ ...input, cents: input.cents + index })
  }),
  audit: command({ Audited }, {}, (tx) => tx.Audited({})),
  setLimit: command({ limits }, limits.fields, (tx, row) => tx.limits.set(row)),
}
