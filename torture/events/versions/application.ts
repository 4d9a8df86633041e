/** Three versions of one ledger. The campaign bundles and minifies each, with `VERSION` defined. */
import { command, event, table, upcast } from '@quorate/store'
import { z } from 'zod'

declare const VERSION: 1 | 2 | 3

const money = { id: z.int(), account: z.int(), cents: z.int() }
const tagOf = (kind: string, value: number): string => `${kind}:${value}`
/** Version 3 adds the last two. */
const tags =
  VERSION < 3
    ? ({ account }: { account: number }) => [tagOf('account', account), tagOf('branch', account % 3)]
    : ({ account }: { account: number }) => [
        tagOf('account', account),
        tagOf('branch', account % 3),
        tagOf('customer', account >> 1),
        tagOf('region', account % 2),
      ]

/** Versions 1 and 2 are known by the text of their functions, which each build changes. */
const tagging = { tags, ...(VERSION === 3 && { tagsVersion: 1 }) }

const Deposited = event(1, money, tagging)
const upcasts = [upcast(2, money, (old) => ({ ...old, currency: 'EUR' }))]
/** Version 2 gives it a currency. */
const Withdrawn =
  VERSION < 2
    ? event(2, money, tagging)
    : event(3, { ...money, currency: z.string() }, { ...tagging, upcasts })
/** Only from version 2. */
const Charged = event(4, money, tagging)
/** Version 3 requires an owner. */
const owners = table(
  5,
  { account: z.int(), owner: VERSION < 3 ? z.string().optional() : z.string() },
  { key: 'account' },
)

/** The definition of this version. */
export const ledger = {
  owners,
  Deposited,
  Withdrawn,
  setOwner: command({ owners }, owners.fields, (tx, row) => tx.owners.set(row)),
  deposit: command({ Deposited }, money, (tx, input, at) => (tx.Deposited(input), at.offset)),
  withdraw: command({ Withdrawn }, money, (tx, input, at) => {
    tx.Withdrawn((VERSION < 2 ? input : { ...input, currency: 'EUR' }) as never)
    return at.offset
  }),
  ...(VERSION >= 2 && {
    Charged,
    charge: command({ Charged }, money, (tx, input, at) => (tx.Charged(input), at.offset)),
  }),
}
