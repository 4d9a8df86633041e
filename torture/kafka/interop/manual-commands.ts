import assert from 'node:assert/strict'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, outputOf } from '@quorate/testkit'
import { Partitioners, type Transaction } from 'kafkajs'
import { clientOf, withAdmin } from '../cluster.ts'
import { toolArguments } from '../java.ts'
import type { Target } from './checks.ts'
import { send } from './programs.ts'

const guides = join(import.meta.dirname, '../../../docs/kafka')

/** The class of each tool that the guides show with arguments. */
const classes: Readonly<Record<string, string>> = {
  'kafka-dump-log': 'DumpLogSegments',
  'kafka-transactions': 'TransactionsCommand',
}

/** What the output has, by a word of the command. */
const outputs: Readonly<Record<string, RegExp>> = {
  list: /^billing-1\s.*Ongoing/m,
  describe: /billing-1\s.*invoices-0/,
  'find-hanging': /^Topic\s.*\n$/,
  '--files': /baseOffset: 0 .*isvalid: true/,
}

/** The commands of Kafka's tools in the guides, as words. A mention of one option is not a command. */
async function commandsOfGuides(): Promise<string[][]> {
  const pages = await Promise.all((await readdir(guides)).map((name) => readFile(join(guides, name), 'utf8')))
  const found = pages.join('\n').matchAll(/(?:^ *|`)(kafka-[a-z-]+)(?:\.sh)? (--[^`\n]+ [^`\n]+)/gm)
  return Array.from(found, ([, tool, args]) => [tool!, ...args!.split(' ')])
}

/** Runs each command of Kafka's tools in docs/kafka, while broker 1 follows a partition that has the transaction of the examples. */
export async function runManualCommands({ cluster, bootstrap }: Target): Promise<void> {
  const [brokers, topic] = [bootstrap.split(','), 'invoices']
  const topics = [{ topic, replicaAssignment: [{ partition: 0, replicas: [2, 1, 3] }] }]
  await withAdmin(brokers, (admin) => admin.createTopics({ topics, waitForLeaders: false }))
  await send(
    brokers,
    topic,
    Array.from({ length: 42 }, () => ({ value: 'before' })),
  )
  const producer = clientOf(brokers).producer({
    transactionalId: 'billing-1',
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
  await transaction.send({ topic, messages: [{ value: 'open' }] })

  let segment = ''
  await eventually('a segment has the records', async () => {
    const logs = cluster.logPath(2, '')
    for (const file of await readdir(logs, { recursive: true }))
      if (/-0\/\d+\.log$/.test(file) && (await readFile(join(logs, file))).includes('before'))
        segment = join(logs, file)
    return segment !== ''
  })
  const values: Readonly<Record<string, string>> = { 'localhost:9092': bootstrap, FILE: segment }
  const commands = await commandsOfGuides()
  assert.ok(commands.length >= 5, `the guides have only ${commands.length} commands`)
  for (const [tool, ...words] of commands) {
    assert.ok(Object.hasOwn(classes, tool!), `add the class of ${tool}`)
    const args = words.map((word) => values[word] ?? word)
    const output = await outputOf(['java', ...toolArguments(classes[tool!]!, args)])
    assert.doesNotMatch(output, /Exception|ERROR|Error/)
    for (const word of words) assert.match(output, outputs[word] ?? /^/)
  }
}
