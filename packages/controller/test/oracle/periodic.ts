import assert from 'node:assert/strict'
import type { KafkaAnswer } from './kafka.ts'
import type { OurController } from './our-controller.ts'

/** Ours for each of Kafka's periodic tasks, given what that did. */
const tasks: Readonly<Record<string, (ours: OurController, answer: KafkaAnswer) => void>> = {
  /** Of several silent brokers Kafka fences one, in the order of a hash table. */
  maybeFenceStaleBroker(ours, { records }) {
    const fenced = records.find(({ type }) => type === 'BROKER_REGISTRATION_CHANGE_RECORD')
    if (fenced !== undefined)
      return void ours.run('fenceSilentBrokers', { brokerId: fenced.data['brokerId'] })
    // It may have looked at sessions of old epochs alone. Nobody must be silent since the look before.
    const { upMs } = ours
    ours.upMs -= 1_200
    ours.run('fenceSilentBrokers')
    ours.upMs = upMs
  },
  generatePeriodicPerformanceMessage: () => undefined,
  expireDelegationTokens: (ours) => void ours.run('sweepExpiredTokens'),
  electPreferred: (ours) => void ours.run('balanceLeaders'),
  electUnclean: (ours) => void ours.run('electUncleanLeaders'),
}

export function periodic(ours: OurController, answer: KafkaAnswer): void {
  const task = tasks[answer.task!]
  assert(task !== undefined, `nobody has said what ${answer.task} is here`)
  task(ours, answer)
}
