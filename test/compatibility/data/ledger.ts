/**
 * The application of the history fixtures. Release 0.4 stored a hash of the text of `tags`, of the upcast and of the
 * projection's handlers, so an edit of those functions makes the recorded index and checkpoint obsolete.
 */
import { command, event, projection, refuse, scope, table, upcast } from '@quorate/store'
import { z } from 'zod'

const euros = { account: z.string(), euros: z.number() }
const money = { account: z.string(), cents: z.int() }
const transfer = { from: z.string(), to: z.string(), cents: z.int(), note: z.string().optional() }
const opening = { account: z.string(), owner: z.object({ name: z.string(), born: z.date() }) }
const tags = ({ account }: { account: string }) => [`account:${account}`]

const accounts = table(1, { account: z.string(), name: z.string() }, { key: 'account' })
const Opened = event(2, opening, {
  tags: ({ account, owner }) => [`account:${account}`, `owner:${owner.name}`],
}).changes({ accounts }, (tx, { account, owner }) => tx.accounts.set({ account, name: owner.name }))
const open = command({ Opened, accounts }, opening, (tx, input) => {
  if (tx.accounts.get(input.account) !== undefined) return refuse('exists', { account: input.account })
  tx.Opened(input)
  return { count: tx.accounts.size }
})
const rename = command({ accounts }, accounts.fields, (tx, row) => tx.accounts.set(row))

const DepositedEuros = event(3, euros, { tags })
/** The first version of the application. */
export const firstLedger = {
  accounts,
  Opened,
  Deposited: DepositedEuros,
  open,
  rename,
  deposit: command({ Deposited: DepositedEuros }, euros, (tx, input) => tx.Deposited(input)),
}

const Deposited = event(4, money, {
  tags,
  upcasts: [upcast(3, euros, (old) => ({ account: old.account, cents: Math.round(old.euros * 100) }))],
})
const Transferred = event(5, transfer, { tags: ({ from, to }) => [`account:${from}`, `account:${to}`] })
const Charged = event(6, money, { tags: ({ account }) => [`account:${account}`, 'fee'] })
const Noted = event(1, { text: z.string(), digest: z.instanceof(Uint8Array), serial: z.bigint() })

/** The second version, which reads the deposits of the first through an upcast. */
export const ledger = {
  accounts,
  Opened,
  Deposited,
  Transferred,
  Charged,
  open,
  rename,
  deposit: command({ Deposited }, money, (tx, input) => {
    tx.Deposited(input)
    return `deposited ${input.cents}`
  }),
  transfer: command({ Transferred, Charged }, transfer, (tx, input, { now }) => {
    tx.Transferred(input)
    tx.Charged({ account: input.from, cents: 5 })
    return { at: new Date(now), parties: new Set([input.from, input.to]), fees: new Map([[input.from, 5n]]) }
  }),
  audit: scope(7, { Noted, note: command({ Noted }, Noted.fields, (tx, input) => tx.Noted(input)) }),
}

const totals = table(1, money, { key: 'account', index: ['cents'] })

/** @param onEvent - is called for each event that the projection handles */
export function balances(onEvent: () => void) {
  const add = (rows: { get(key: string): { cents: number } | undefined }, account: string, cents: number) => {
    onEvent()
    return { account, cents: (rows.get(account)?.cents ?? 0) + cents }
  }
  return projection(
    'balances',
    ledger,
    { totals },
    {
      Deposited: (tx, { data }) => tx.totals.set(add(tx.totals, data.account, data.cents)),
      Charged: (tx, { data }) => tx.totals.set(add(tx.totals, data.account, -data.cents)),
      Transferred(tx, { data }) {
        tx.totals.set(add(tx.totals, data.from, -data.cents))
        tx.totals.set(add(tx.totals, data.to, data.cents))
      },
    },
    // The recorded checkpoints have no version, and this one resumes from them.
    { version: 0 },
  )
}
