import { command, entity, event, refuse } from '@quorate/store'
import { z } from 'zod'

const money = { account: z.string(), cents: z.int(), note: z.string() }
const tags = ({ account }: { readonly account: string }): string[] => [`account:${account}`]
const Booked = event(1, money, { tags, tagsVersion: 1 })
const balance = entity(
  { Booked },
  { tags, initial: 0, evolve: { Booked: (sum, { data }) => sum + data.cents } },
)

/** Accounts that must not be overdrawn. */
export const accounts = {
  Booked,
  book: command({ balance, Booked }, money, (tx, input) =>
    tx.balance.get() + input.cents < 0 ? refuse('too-little') : tx.Booked(input),
  ),
  depositMany: command({ Booked }, { ...money, count: z.int() }, (tx, { count, ...input }) => {
    for (let index = 0; index < count; index++) tx.Booked(input)
  }),
}

/** A deposit to one of 1,000 accounts. */
export function bookingOf(index: number): { account: string; cents: number; note: string } {
  return { account: `account-${(index * 7_919) % 1_000}`, cents: 1 + (index % 500), note: 'a deposit' }
}
