// Virtual time.
import { silentLogger } from '@quorate/base'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, event, openStore } from '../../src/index.ts'

const order = { order: z.string() }
const Placed = event(1, order)
const Reminded = event(2, order)
const shop = {
  Placed,
  Reminded,
  place: command({ Placed }, order, (tx, input) => tx.Placed(input)),
  remind: command({ Reminded }, order, (tx, input) => tx.Reminded(input)),
}

/** A consumer that handled reminders, and was then deployed without them. Order `c` is placed while no process runs it. */
async function narrowed(t: Test) {
  const store = await openStore(shop, { path: t.testdir(), history: 'permanent', logger: silentLogger })
  t.teardown(() => store.close())

  /** Runs the consumer to the end of the history. @returns the events that it has handled */
  async function deploy(...types: ('Placed' | 'Reminded')[]): Promise<string[]> {
    const handled: string[] = []
    await using _ = await store.consume('mail', { types }, ({ type, data }) =>
      handled.push(`${type} ${data.order}`),
    )
    await store.consumers.reached('mail', store.offset)
    return handled
  }

  await store.execute.place({ order: 'a' })
  await deploy('Placed', 'Reminded')
  await store.execute.remind({ order: 'a' })
  await store.execute.place({ order: 'b' })
  t.strictSame(await deploy('Placed'), ['Placed b'])
  await store.execute.place({ order: 'c' })
  await store.execute.remind({ order: 'c' })
  return { store, deploy }
}

t.test('a query that is narrowed and widened again gets the events of the time between', async (t) => {
  const { deploy } = await narrowed(t)
  t.strictSame(await deploy('Placed', 'Reminded'), ['Reminded a', 'Placed c', 'Reminded c'])
})

t.test('after a seek to its own position, the wider query applies only from there on', async (t) => {
  const { store, deploy } = await narrowed(t)
  const { position } = (await store.consumers.list())[0]!
  await store.consumers.seek('mail', { position, to: position })
  t.strictSame(await deploy('Placed', 'Reminded'), ['Placed c', 'Reminded c'])
})

t.test('that seek repeats the handled events after the oldest pending one', async (t) => {
  const { store, deploy } = await narrowed(t)
  await store.execute.place({ order: 'd' })
  const infoOf = async () => (await store.consumers.list())[0]!
  {
    const handled: string[] = []
    await using _ = await store.consume(
      'mail',
      { types: ['Placed'] },
      ({ data }) => handled.push(data.order),
      {
        dueAt: ({ data, timeMs }) => (data.order === 'c' ? timeMs + 3_600_000 : 0),
      },
    )
    await until(async () => handled.includes('d') && (await infoOf()).pending === 1)
  }
  const { position } = await infoOf()
  await store.consumers.seek('mail', { position, to: position })
  t.strictSame(await deploy('Placed', 'Reminded'), ['Placed c', 'Reminded c', 'Placed d'])
})
