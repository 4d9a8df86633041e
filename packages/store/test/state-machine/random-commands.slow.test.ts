// Virtual time.
import { seededRandom } from '@quorate/base/testing'
import { createMemorySnapshotDirectory, openMemoryLog, openMemorySnapshots } from '@quorate/log/memory'
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore, refuse, type Store, table, value } from '../../src/index.ts'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'

const accounts = table(
  1,
  { name: z.string(), balance: z.int(), note: z.string().optional() },
  { key: 'name', index: ['balance'] },
)
const total = value(2, z.int(), 0)
const Closed = event(3, { name: z.string() }).changes({ accounts, total }, (tx, { name }) => {
  tx.total.set(tx.total.get() - (tx.accounts.get(name)?.balance ?? 0))
  tx.accounts.delete(name)
})
const deposit = command(
  { accounts, total },
  { name: z.string(), amount: z.int() },
  (tx, { name, amount }) => {
    const account = tx.accounts.get(name) ?? { name, balance: 0 }
    tx.accounts.set({ ...account, balance: account.balance + amount })
    tx.total.set(tx.total.get() + amount)
    return account.balance + amount
  },
)
const transfer = command(
  { accounts },
  { from: z.string(), to: z.string(), amount: z.int() },
  (tx, { from, to, amount }) => {
    if ((tx.accounts.get(from)?.balance ?? 0) < amount) return refuse('too-little')
    if (!tx.accounts.get(to)) return refuse('unknown')
    tx.accounts.edit(from).balance -= amount
    tx.accounts.edit(to).balance += amount
  },
)
const close = command({ accounts, Closed }, { name: z.string() }, (tx, { name }) => {
  if (!tx.accounts.get(name)) return refuse('unknown')
  return tx.Closed({ name })
})
const bank = { accounts, total, Closed, deposit, transfer, close }

/** The same in a plain map, which knows nothing of logs. */
class Model {
  readonly balances = new Map<string, number>()

  /** One random command, and what it must answer: a value, or the code of a refusal. */
  next(random: () => number): {
    readonly call: (store: Store<typeof bank>) => Promise<unknown>
    readonly answer: unknown
  } {
    const pick = (): string => `account ${Math.floor(random() * 50)}`
    const [name, other, amount, kind] = [pick(), pick(), 1 + Math.floor(random() * 99), random()]
    const balance = this.balances.get(name)
    if (kind < 0.5) {
      this.balances.set(name, (balance ?? 0) + amount)
      return { call: (store) => store.attempt.deposit({ name, amount }), answer: (balance ?? 0) + amount }
    }
    if (kind < 0.9) {
      const call = (store: Store<typeof bank>): Promise<unknown> =>
        store.attempt.transfer({ from: name, to: other, amount })
      if ((balance ?? 0) < amount) return { call, answer: 'too-little' }
      if (!this.balances.has(other)) return { call, answer: 'unknown' }
      this.balances.set(name, (balance ?? 0) - amount)
      this.balances.set(other, (this.balances.get(other) ?? 0) + amount)
      return { call, answer: undefined }
    }
    const call = (store: Store<typeof bank>): Promise<unknown> => store.attempt.close({ name })
    return { call, answer: this.balances.delete(name) ? undefined : 'unknown' }
  }

  /** What the image must hold. */
  get state(): unknown {
    const balances = [...this.balances].toSorted(([a], [b]) => (a < b ? -1 : 1))
    return { balances, total: balances.reduce((sum, [, balance]) => sum + balance, 0) }
  }
}

function stateOf({ image }: Store<typeof bank>): unknown {
  return { balances: [...image.accounts].map(({ name, balance }) => [name, balance]), total: image.total }
}

const seed = Number(process.env['SEED'] ?? 1)

t.test(
  `20,000 random commands leave what a plain map has, in the image and after every way to load it (seed ${seed})`,
  async (t) => {
    const random = seededRandom(seed)
    const model = new Model()
    const log = await openMemoryLog({ maxQueueBytes: 2 ** 30 })
    const directory = createMemorySnapshotDirectory()
    const snapshots = await openMemorySnapshots({ directory })
    const store = await openStore(bank, { log: localOrdering({ log, snapshots }) })
    let wrong = 0
    for (let round = 0; round < 100; round++) {
      const commands = Array.from({ length: 200 }, () => model.next(random))
      const answers = await Promise.all(commands.map(({ call }) => call(store)))
      wrong += answers.filter((answer, index) => codeOf(answer) !== commands[index]?.answer).length
      // Half way, so that what is loaded later is a snapshot and what came after it.
      if (round === 50) await store.snapshot()
    }
    t.equal(wrong, 0, 'answers that differ')
    t.same(stateOf(store), model.state)
    await store.close()

    const loaded = await openStore(bank, { log: localOrdering({ log, snapshots }) })
    t.same(stateOf(loaded), model.state, 'from the snapshot and the log behind it')
    await loaded.close()
  },
)

t.test(
  `a crash between any two batches leaves what was acknowledged, and all of each command (seed ${seed})`,
  async (t) => {
    const random = seededRandom(seed)
    const model = new Model()
    const log = await openMemoryLog()
    const store = await openStore(bank, { log: localOrdering({ log }) })
    const states = new Map([[log.endOffset, model.state]])
    for (let count = 0; count < 300; count++) {
      await model.next(random).call(store)
      states.set(log.endOffset, model.state)
    }
    await store.close()
    const batches = await log.read(0, { maxBytes: Infinity })
    for (const [endOffset, state] of states) {
      const cut = await openMemoryLog()
      if (endOffset > 0) await cut.write({ batches: batches.slice(0, endOffset) })
      const after = await openStore(bank, { log: localOrdering({ log: cut }) })
      t.same(stateOf(after), state, `after ${endOffset} batches`)
      await after.close()
    }
  },
)

function codeOf(answer: unknown): unknown {
  return answer instanceof Error && 'code' in answer ? answer.code : answer
}
