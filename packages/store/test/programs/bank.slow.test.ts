// Virtual time.
import { z } from 'zod'
import { command, event, Refusal, refuse, table } from '../../src/index.ts'
import { everywhere } from './everywhere.ts'

const accounts = table(1, { id: z.string(), balance: z.int() }, { key: 'id' })
const Transferred = event(2, { from: z.string(), to: z.string(), amount: z.int() }).changes(
  { accounts },
  (tx, { from, to, amount }) => {
    tx.accounts.edit(from).balance -= amount
    tx.accounts.edit(to).balance += amount
  },
)
const open = command({ accounts }, accounts.fields, (tx, account) => tx.accounts.set(account))
const transfer = command({ accounts, Transferred }, Transferred.fields, (tx, { from, to, amount }) => {
  const payer = tx.accounts.get(from)
  if (!payer || !tx.accounts.get(to)) return refuse('no-such-account', { account: payer ? to : from })
  if (payer.balance < amount) return refuse('insufficient-funds', { balance: payer.balance })
  tx.Transferred({ from, to, amount })
  return payer.balance - amount
})
const share = command(
  { accounts, Transferred },
  { from: z.string(), to: z.array(z.string()), each: z.int() },
  (tx, { from, to, each }) => {
    for (const name of to) {
      const left = transfer(tx, { from, to: name, amount: each })
      if (left instanceof Refusal) return left
    }
  },
)
const bank = { accounts, Transferred, open, transfer, share }

everywhere('several transfers are one, or none', bank, async (t, [one, two, three]) => {
  for (const id of ['ann', 'bob', 'eve']) await one.execute.open({ id, balance: id === 'ann' ? 100 : 0 })
  t.equal(await two.execute.transfer({ from: 'ann', to: 'bob', amount: 30 }), 70)

  const refused = await two.attempt.transfer({ from: 'ann', to: 'bob', amount: 71 })
  if (refused instanceof Refusal && refused.code === 'insufficient-funds')
    t.equal(refused.details.balance, 70)
  else t.fail('she does not have as much')

  t.match(await three.attempt.share({ from: 'ann', to: ['bob', 'eve'], each: 40 }), {
    code: 'insufficient-funds',
    details: { balance: 30 },
  })
  await three.barrier()
  const balances = [...three.image.accounts].map(({ id, balance }) => `${id} ${balance}`)
  t.same(balances, ['ann 70', 'bob 30', 'eve 0'], 'the half that was possible is not written either')
})

everywhere('nobody spends what another spent at the same time', bank, async (t, nodes) => {
  await nodes[0].execute.open({ id: 'ann', balance: 50 })
  await nodes[0].execute.open({ id: 'bob', balance: 0 })
  const payment = { from: 'ann', to: 'bob', amount: 1 }
  const calls = nodes.flatMap((node) => Array.from({ length: 30 }, () => node.attempt.transfer(payment)))
  const answers = await Promise.all(calls)
  t.equal(answers.filter((answer) => answer instanceof Refusal).length, 40)
  for (const node of nodes) {
    await node.barrier()
    t.equal(node.image.accounts.get('bob')?.balance, 50)
  }
})
