import { z } from 'zod'
import { command, entity, refuse } from '../../src/index.ts'
import { ledger } from './ledger.ts'

const { Deposited, Withdrawn } = ledger
const money = { account: z.string(), cents: z.int() }

export const balance = entity(
  { Deposited, Withdrawn },
  {
    tags: ({ account }: { account: string }) => [`account:${account}`],
    initial: 0,
    evolve: {
      Deposited: (sum, { data }) => sum + data.cents,
      Withdrawn: (sum, { data }) => sum - data.cents,
    },
  },
)

const pay = command({ balance, Withdrawn }, money, (tx, input) => {
  if (tx.balance.get() < input.cents) return refuse('too-little')
  tx.Withdrawn(input)
  return tx.balance.get()
})

/** The ledger, with commands that decide from an entity. */
export const bank = {
  ...ledger,
  pay,
  transfer: command(
    { balance, Deposited, Withdrawn },
    { from: z.string(), to: z.string(), cents: z.int() },
    (tx, { from, to, cents }) => {
      const left = pay(tx, { account: from, cents })
      if (typeof left !== 'number') return left
      tx.Deposited({ account: to, cents })
      return [left, tx.balance.get({ account: to })]
    },
  ),
}
