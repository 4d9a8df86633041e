import assert from 'node:assert/strict'
import { eventually } from '@quorate/testkit'
import { Partitioners, type Transaction } from 'kafkajs'
import { clientOf, withAdmin } from '../cluster.ts'
import { type Target, toolOf } from './checks.ts'
import { patience, send, startJava } from './programs.ts'

/** Checks of the tools for transactions and KIP-848 groups. They throw if one fails. */
export const coordinatorChecks: Readonly<Record<string, (target: Target) => Promise<void>>> = {
  async transactions(target) {
    const [{ brokers }, topic] = [target.cluster, 'transfers']
    const transactions = toolOf(target, 'TransactionsCommand')
    await withAdmin(brokers, (admin) => admin.createTopics({ topics: [{ topic }], waitForLeaders: false }))
    await send(brokers, topic, [{ value: 'before' }])
    const producer = clientOf(brokers).producer({
      transactionalId: 'teller',
      transactionTimeout: 600_000,
      createPartitioner: Partitioners.DefaultPartitioner,
      retry: { retries: 10 },
    })
    await using _ = { [Symbol.asyncDispose]: () => producer.disconnect() }
    let transaction!: Transaction
    await eventually('the transaction coordinator is loaded', async () => {
      await producer.connect()
      return (transaction = await producer.transaction())
    })
    await transaction.send({ topic, messages: [{ value: 'aborted' }] })
    await send(brokers, topic, [{ value: 'after' }])

    const [, producerId] = /^teller\s+\d\s+(\d+)/m.exec(await transactions('list', /^teller\s.*Ongoing/m))!
    assert.doesNotMatch(await transactions('list --duration-filter 600000'), /teller/)
    assert.doesNotMatch(await transactions('list --transactional-id-pattern x.*'), /teller/)
    await transactions(
      'describe --transactional-id teller',
      RegExp(`teller\\s+${producerId}\\s+0\\s+Ongoing\\s+600000\\s.*transfers-0`),
    )
    const partition = `--topic ${topic} --partition 0`
    await transactions(`describe-producers ${partition}`, RegExp(`^${producerId}\\s+0\\s.*\\s1\\s*$`, 'm'))
    // The tool finds the open transaction, and then learns from the coordinator that it is not hanging.
    await transactions(`find-hanging --topic ${topic} --max-transaction-timeout 0`, /^Topic\s.*\n$/)
    await transactions(`abort ${partition} --start-offset 1`)
    await transactions(`describe-producers ${partition}`, RegExp(`^${producerId}\\s.*None\\s*$`, 'm'))
    await toolOf(target, 'consumer.ConsoleConsumer')(
      `--topic ${topic} --from-beginning --isolation-level read_committed --max-messages 2`,
      /^before\nafter\n/m,
    )
    await transactions('forceTerminateTransaction --transactionalId teller')
    await assert.rejects(transaction.commit())
  },

  async 'consumer-protocol'(target) {
    const [{ brokers }, topic] = [target.cluster, 'clicks']
    const groups = toolOf(target, 'consumer.group.ConsumerGroupCommand')
    const topics = [{ topic, numPartitions: 2 }]
    await withAdmin(brokers, (admin) => admin.createTopics({ topics, waitForLeaders: false }))
    await send(
      brokers,
      topic,
      [0, 0, 1].map((partition) => ({ partition, value: 'click' })),
    )
    {
      const args = `--bootstrap-server ${target.bootstrap} --topic ${topic} --group modern --from-beginning`
      await using _ = startJava(target, 'modern', [
        'org.apache.kafka.tools.consumer.ConsoleConsumer',
        ...`${args} --command-property group.protocol=consumer`.split(' '),
      ])
      const lag = /^modern +clicks +0 +2 +2 +0 +\S+ +\/127.0.0.1 +console-consumer/m
      await eventually('the member commits', () => groups('--describe --group modern', lag), patience)
      await groups('--list --type consumer --state', /^modern +Consumer +Stable/m)
      assert.doesNotMatch(await groups('--list --type classic'), /modern/)
      await groups('--describe --group modern --state --verbose', /uniform +Stable +(\d+) +\1 +1\b/)
      await groups('--describe --group modern --members --verbose', / 2 +(\d+) +clicks:0,1 +\1 +clicks:0,1/)
      await toolOf(target, 'GroupsCommand')('--list', /^modern +Consumer +consumer/m)
      await assert.rejects(groups('--delete --group modern'), /GroupNotEmptyException/)
    }
    await groups('--describe --group modern --state', /Empty/)
    await groups(
      `--reset-offsets --group modern --topic ${topic}:0 --to-offset 1 --execute`,
      /^modern +clicks +0 +1/m,
    )
    await groups(`--delete-offsets --group modern --topic ${topic}:1`, /Successful/)
    await groups('--delete --group modern', /was successful/)
  },
}
