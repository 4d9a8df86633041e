import t from 'tap'
import { ConsumerGroup } from '../src/consumer-groups/consumer-group.ts'
import type { ConsumerStep } from '../src/consumer-groups/context.ts'
import { Member, unassigned } from '../src/consumer-groups/member.ts'
import { kafkaSettings } from '../src/settings.ts'
import { Step } from '../src/transactions/events.ts'
import { Transaction } from '../src/transactions/transaction.ts'

const broken = { code: 'INVARIANT_BROKEN' }

t.test('a decided transaction can only complete, and a wrong transition writes no record', async (t) => {
  const step = new Step(kafkaSettings.parse({}), { nowMs: 0, wallTimeMs: 0 })
  for (const wrong of [
    (one: Transaction) => one.decide(false, 1, step),
    (one: Transaction) => one.add([], step),
    (one: Transaction) => one.startSession(1_000, false, undefined, step),
  ]) {
    const transaction = new Transaction('tx')
    transaction.add([{ topic: 't', partition: 0 }], step)
    transaction.decide(true, 1, step)
    const { length } = step.records
    t.throws(() => wrong(transaction), broken)
    t.equal(step.records.length, length)
  }
})

t.test('a member cannot gain a partition that another one still owns', async (t) => {
  const step = { records: [], deadline: () => 0 } as unknown as ConsumerStep
  const group = new ConsumerGroup('g')
  const [owner, other] = [new Member('a'), new Member('b')]
  for (const member of [owner, other]) group.add(member)
  const held = new Map([['topic', new Map([[0, 1]])]])
  const gain = () => group.setCurrent(other, { ...unassigned, assigned: held }, step)
  group.setCurrent(owner, { ...unassigned, revoking: held }, step)
  t.throws(gain, broken)
  group.setCurrent(owner, unassigned, step)
  t.doesNotThrow(gain)
})
