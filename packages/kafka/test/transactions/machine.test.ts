import { readFileSync } from 'node:fs'
import t from 'tap'
import { isFailure } from '../../src/failure.ts'
import type { DriverEvent } from '../../src/machine/machine.ts'
import type { EncodedRecord } from '../../src/machine/record-layout.ts'
import { kafkaSettings, type Settings } from '../../src/settings.ts'
import { type Decision, needsProducerId, type TransactionEvent } from '../../src/transactions/events.ts'
import { states, transactionCodec } from '../../src/transactions/records.ts'
import { maxHoldMs, TransactionMachine } from '../../src/transactions/transaction-machine.ts'

const timeoutMs = 60_000
const decisionsTicket = -1

/** Drives a machine with a manual clock and a log in memory. A result is an error name, `id/epoch`, or `ok`. */
class Coordinator {
  readonly log: EncodedRecord[] = []
  /** Those whose markers are not written yet. */
  decisions: Decision[] = []
  nowMs = 0
  readonly #settings
  readonly #waiting = new Map<number, (response: unknown) => void>()
  #machine!: TransactionMachine
  #wakeAtMs = Infinity
  #nextTicket = 0
  #nextProducerId = 7

  constructor({ maxBatchBytes, ...settings }: Partial<Settings> = {}) {
    this.#settings = { ...kafkaSettings.parse(settings), ...(maxBatchBytes && { maxBatchBytes }) }
    this.failOver()
  }

  failOver(): void {
    this.#machine = new TransactionMachine(this.#settings)
    for (const record of this.log) this.#machine.replay(transactionCodec.decode(record)!)
    this.decisions = []
    this.#wakeAtMs = Infinity
    this.feed({ type: 'loaded' })
    this.#watchDecisions()
  }

  feed(event: DriverEvent | TransactionEvent): void {
    const effects = this.#machine.step(event, { nowMs: this.nowMs, wallTimeMs: this.nowMs })
    this.log.push(...effects.records.map(transactionCodec.encode))
    this.#wakeAtMs = Math.min(this.#wakeAtMs, effects.wakeAtMs)
    for (const { ticket, response } of effects.responses) this.#waiting.get(ticket)!(response)
  }

  advance(ms: number): void {
    const endMs = this.nowMs + ms
    while (this.#wakeAtMs <= endMs) {
      this.nowMs = this.#wakeAtMs
      this.#wakeAtMs = Infinity
      this.feed({ type: 'tick' })
    }
    this.nowMs = endMs
  }

  /** @returns the markers, as `outcome id/epoch version partitions` */
  writeMarkers(): string[] {
    return this.decisions.splice(0).map(({ transactionalId, isCommit, version, partitions, ...producer }) => {
      this.feed({ type: 'completed', transactionalId })
      const numbers = partitions.map(({ partition }) => partition).join()
      return `${isCommit ? 'commit' : 'abort'} ${show(producer)} v${version} ${numbers}`
    })
  }

  send(type: string, request: object, pending = { result: 'held' }): { result: string } {
    const ticket = this.#nextTicket++
    this.#waiting.set(ticket, (response) => {
      if (response !== needsProducerId) pending.result = show(response)
      else this.send(type, { ...request, spareProducerId: this.#nextProducerId++ }, pending)
    })
    this.feed({ type, ticket, request: { transactionalId: 'tx', ...request } } as TransactionEvent)
    return pending
  }

  init(producer = '-1/-1', transactionalId = 'tx') {
    return this.send('init', { ...parse(producer), timeoutMs, transactionalId })
  }

  add(producer: string, ...numbers: number[]) {
    return this.send('add', { ...parse(producer), partitions: partitionsOf(numbers) })
  }

  verify(producer: string, ...numbers: number[]): string {
    return this.send('verify', { ...parse(producer), partitions: partitionsOf(numbers) }).result
  }

  end(producer: string, outcome: 'abort' | 'commit', version: 1 | 2): string {
    return this.send('end', { ...parse(producer), isCommit: outcome === 'commit', version }).result
  }

  get state(): string {
    return this.send('describe', {}).result
  }

  /** Sets the epoch of the stored record. */
  skipTo(producerEpoch: number): void {
    const record = transactionCodec.decode(this.log.at(-1)!)!
    this.log.push(transactionCodec.encode({ ...record, value: { ...record.value!, producerEpoch } }))
    this.failOver()
  }

  #watchDecisions(): void {
    this.#waiting.set(decisionsTicket, (decisions) => {
      this.decisions.push(...(decisions as Decision[]))
      this.#watchDecisions()
    })
    this.feed({ type: 'decisions', ticket: decisionsTicket, request: {} })
  }
}

const partitionsOf = (numbers: number[]) => numbers.map((partition) => ({ topic: 't', partition }))

function parse(producer: string) {
  const [producerId, producerEpoch] = producer.split('/').map(Number)
  return { producerId, producerEpoch }
}

function show(response: unknown): string {
  if (response === undefined) return 'ok'
  if (isFailure(response)) return response.error
  if (Array.isArray(response)) return response.join()
  const { producerId, producerEpoch, state } = response as Record<string, number>
  return `${state === undefined ? '' : `${states[state]} `}${producerId}/${producerEpoch}`
}

/** Producer 7/0 has a transaction on partitions 0 and 1. */
function ongoing(settings?: Partial<Settings>): Coordinator {
  const coordinator = new Coordinator(settings)
  coordinator.init()
  coordinator.add('7/0', 0, 1)
  return coordinator
}

t.test('the original protocol keeps the epoch, and accepts only a repeat of the outcome', async (t) => {
  const coordinator = ongoing()
  t.equal(coordinator.verify('7/0', 1, 2), 'true,false')
  t.equal(coordinator.end('7/0', 'commit', 1), '7/0')
  t.equal(coordinator.verify('7/0', 1), 'false', 'a late batch is not verified')
  for (const markers of [['commit 7/0 v1 0,1'], []]) {
    t.same(
      [coordinator.end('7/0', 'commit', 1), coordinator.end('7/0', 'abort', 1)],
      ['7/0', 'INVALID_TXN_STATE'],
    )
    t.same(coordinator.writeMarkers(), markers)
  }
  t.equal(coordinator.init().result, '7/1')
  t.equal(coordinator.end('7/1', 'abort', 1), 'INVALID_TXN_STATE')
})

t.test(
  'KIP-890 bumps the epoch of every transaction, so a late request cannot touch the next one',
  async (t) => {
    const coordinator = ongoing()
    t.equal(coordinator.end('7/0', 'commit', 2), '7/1')
    t.same(coordinator.writeMarkers(), ['commit 7/1 v2 0,1'])
    coordinator.failOver()
    t.same(
      [coordinator.end('7/0', 'commit', 2), coordinator.end('7/0', 'abort', 2)],
      ['7/1', 'INVALID_TXN_STATE'],
    )
    t.equal(coordinator.end('7/1', 'commit', 2), 'INVALID_TXN_STATE', 'nothing is open')
    coordinator.add('7/1', 2)
    t.same(
      [coordinator.end('7/0', 'commit', 2), coordinator.add('7/0', 3).result],
      ['PRODUCER_FENCED', 'PRODUCER_FENCED'],
    )
    t.equal(coordinator.end('7/1', 'abort', 2), '7/2')
    t.same(coordinator.writeMarkers(), ['abort 7/2 v2 2'])
    t.equal(coordinator.end('7/2', 'abort', 2), '7/3', 'an abort with nothing open bumps the epoch')
  },
)

t.test('the coordinator holds the next transaction until the markers or a timeout', async (t) => {
  const coordinator = ongoing()
  coordinator.end('7/0', 'commit', 1)
  const first = coordinator.add('7/0', 2)
  coordinator.advance(maxHoldMs - 1)
  const second = coordinator.add('7/0', 3)
  t.equal(first.result, 'held')
  coordinator.advance(1)
  t.same([first.result, second.result], ['CONCURRENT_TRANSACTIONS', 'held'])
  const flood = Array.from({ length: 100 }, () => coordinator.add('7/0', 3).result)
  t.equal(flood.at(-1), 'CONCURRENT_TRANSACTIONS')
  coordinator.writeMarkers()
  t.same([second.result, coordinator.verify('7/0', 0, 2, 3)], ['ok', 'false,false,true'])
})

t.test('a new producer aborts the open transaction and fences the old one', async (t) => {
  const coordinator = ongoing()
  const successor = coordinator.init()
  t.equal(coordinator.end('7/0', 'commit', 2), 'PRODUCER_FENCED')
  t.same(
    [successor.result, coordinator.writeMarkers(), successor.result],
    ['held', ['abort 7/1 v2 0,1'], '7/2'],
  )
  for (const producer of ['7/0', '7/1'])
    t.same(
      [
        coordinator.add(producer, 0).result,
        coordinator.verify(producer, 0),
        coordinator.init(producer).result,
      ],
      ['PRODUCER_FENCED', 'PRODUCER_FENCED', 'PRODUCER_FENCED'],
    )
  for (const version of [1, 2] as const) t.equal(coordinator.end('7/1', 'abort', version), 'PRODUCER_FENCED')
  t.equal(coordinator.add('8/2', 0).result, 'INVALID_PRODUCER_ID_MAPPING')
})

t.test(
  'a fenced KIP-890 producer is not taken for a retry by its successor of the original protocol',
  async (t) => {
    for (const outcome of ['abort', 'commit'] as const) {
      const coordinator = new Coordinator()
      coordinator.init()
      coordinator.init()
      coordinator.add('7/1', 0)
      coordinator.end('7/1', outcome, 1)
      coordinator.writeMarkers()
      t.equal(coordinator.end('7/0', outcome, 2), 'PRODUCER_FENCED')
    }
  },
)

t.test('a producer bumps its own epoch once, however often it retries', async (t) => {
  const coordinator = ongoing()
  const bump = coordinator.init('7/0')
  coordinator.writeMarkers()
  t.equal(bump.result, '7/1')
  t.equal(coordinator.init('7/1').result, '7/2')
  coordinator.failOver()
  t.equal(coordinator.init('7/1').result, '7/2')
  coordinator.add('7/2', 0)
  t.equal(coordinator.init('7/0').result, 'PRODUCER_FENCED')
  t.equal(coordinator.state, 'Ongoing 7/2', 'a fenced producer aborts nothing')
  t.equal(coordinator.init('99/5', 'new').result, '8/0')
})

t.test('a transaction times out from its first partition, also across a failover', async (t) => {
  const coordinator = ongoing()
  coordinator.advance(timeoutMs / 2)
  coordinator.add('7/0', 2)
  coordinator.failOver()
  coordinator.advance(timeoutMs / 2 - 1)
  t.same(coordinator.writeMarkers(), [])
  coordinator.advance(1)
  t.same(coordinator.writeMarkers(), ['abort 7/1 v2 0,1,2'])
  for (const version of [1, 2] as const) t.equal(coordinator.end('7/0', 'commit', version), 'PRODUCER_FENCED')
  t.equal(coordinator.end('7/0', 'abort', 2), '7/1', 'under KIP-890 the producer continues after an abort')
})

t.test('a new coordinator writes the markers of a decided transaction again', async (t) => {
  const coordinator = ongoing()
  coordinator.end('7/0', 'commit', 2)
  coordinator.failOver()
  coordinator.advance(2 * timeoutMs)
  t.same(coordinator.writeMarkers(), ['commit 7/1 v2 0,1'])
  coordinator.failOver()
  t.same([coordinator.writeMarkers(), coordinator.state], [[], 'CompleteCommit 7/1'])
})

t.test('a producer gets a new id when its epochs run out', async (t) => {
  await t.test('at a commit', async (t) => {
    const coordinator = ongoing()
    coordinator.skipTo(32_766)
    t.equal(coordinator.end('7/32766', 'commit', 2), '8/0')
    coordinator.failOver()
    t.equal(coordinator.end('7/32766', 'commit', 2), '8/0')
    const next = coordinator.add('8/0', 5)
    t.same([coordinator.writeMarkers(), next.result], [['commit 7/32767 v2 0,1'], 'ok'])
  })
  await t.test('after a timeout', async (t) => {
    const coordinator = ongoing()
    coordinator.skipTo(32_766)
    coordinator.advance(timeoutMs)
    t.same(coordinator.writeMarkers(), ['abort 7/32767 v2 0,1'])
    t.equal(coordinator.add('7/32767', 0).result, 'PRODUCER_FENCED')
    t.same([coordinator.end('7/32766', 'abort', 2), coordinator.end('7/32766', 'abort', 2)], ['8/0', '8/0'])
  })
  await t.test('at InitProducerId', async (t) => {
    const coordinator = new Coordinator()
    coordinator.init()
    coordinator.skipTo(32_766)
    t.same([coordinator.init('7/32766').result, coordinator.init('7/32766').result], ['8/0', '8/0'])
    t.same([coordinator.init().result, coordinator.init('7/32766').result], ['8/1', 'PRODUCER_FENCED'])
  })
})

t.test('a producer of a replaced id cannot take the epoch of its successor', async (t) => {
  const coordinator = ongoing()
  coordinator.skipTo(32_766)
  coordinator.end('7/32766', 'abort', 2)
  coordinator.writeMarkers()
  coordinator.add('8/0', 0)
  coordinator.init()
  t.equal(coordinator.end('7/32766', 'abort', 2), 'held')
  coordinator.writeMarkers()
  t.equal(coordinator.state, 'Empty 8/2')
})

t.test('ids and partitions are limited, and only an idle id expires', async (t) => {
  const limits = {
    maxTransactionalIdsPerPartition: 2,
    maxPartitionsPerTransaction: 3,
    transactionalIdExpirationMs: 100,
  }
  const coordinator = ongoing(limits)
  t.same(
    [coordinator.add('7/0', 1, 2, 3).result, coordinator.verify('7/0', 2)],
    ['POLICY_VIOLATION', 'false'],
  )
  t.same([coordinator.init('-1/-1', 'b').result, coordinator.init('-1/-1', 'c').result], ['8/0', '9/0'])
  coordinator.advance(100)
  coordinator.feed({ type: 'expire' })
  coordinator.failOver()
  t.same([coordinator.state, coordinator.init('-1/-1', 'c').result], ['Ongoing 7/0', '10/0'])
})

t.test('ids that are used once make room for new ones, before the id of a steady producer', async (t) => {
  const coordinator = ongoing({ maxTransactionalIdsPerPartition: 4 })
  for (const _ of [1, 2]) {
    coordinator.add('7/0', 0)
    coordinator.end('7/0', 'commit', 1)
    coordinator.writeMarkers()
  }
  for (let index = 0; index < 20; index++) {
    if (index === 10) coordinator.failOver()
    t.equal(coordinator.init('-1/-1', `once-${index}`).result, `${8 + index}/0`)
  }
  const stateOf = (transactionalId: string) => coordinator.send('describe', { transactionalId }).result
  t.same(['tx', 'once-16', 'once-17'].map(stateOf), [
    'CompleteCommit 7/0',
    'TRANSACTIONAL_ID_NOT_FOUND',
    'Empty 25/0',
  ])
})

t.test(
  'a producer gets its next epoch after a timeout, but not after another has aborted its transaction',
  async (t) => {
    const [timedOut, replaced] = [ongoing(), ongoing()]
    timedOut.advance(timeoutMs)
    replaced.init()
    for (const coordinator of [timedOut, replaced]) {
      coordinator.failOver()
      coordinator.writeMarkers()
      coordinator.failOver()
    }
    t.same(
      [timedOut.init('7/0').result, timedOut.init('7/0').result, timedOut.add('7/1', 0).result],
      ['7/1', '7/1', 'ok'],
    )
    t.equal(replaced.init('7/0').result, 'PRODUCER_FENCED')
  },
)

t.test('a held request of a closed connection begins no transaction', async (t) => {
  const coordinator = ongoing()
  const closing = new AbortController()
  coordinator.end('7/0', 'commit', 1)
  coordinator.send('add', { ...parse('7/0'), partitions: partitionsOf([0]), signal: closing.signal })
  closing.abort()
  coordinator.writeMarkers()
  t.equal(coordinator.state, 'CompleteCommit 7/0')
})

t.test('format 1 of a record has the layout of Apache Kafka', async (t) => {
  const coordinator = ongoing()
  coordinator.end('7/0', 'commit', 2)
  const { key, value } = coordinator.log.at(-1)!
  t.equal(Buffer.from(key!).toString('hex'), '000000027478')
  const fields = ['0001', '0000000000000007', '0001', '0000ea60', '02', '020274', '03000000000000000100']
  const tags = ['02', '02020002', '64020000']
  t.equal(Buffer.from(value!).toString('hex'), [...fields, '0'.repeat(32), ...tags].join(''))
})

/** Two ids whose producer 7/0 has lost its transaction: `replaced` to a producer that has no epoch yet, `timed-out` to the clock. */
function fixtureLog(version: number): EncodedRecord[] {
  const text = readFileSync(new URL(`../fixtures/transaction-state-${version}.txt`, import.meta.url), 'utf8')
  return text
    .trim()
    .split('\n')
    .map((line) => line.split(' ').map((hex) => Buffer.from(hex, 'hex')))
    .map(([key, value]) => ({ key: key!, value: value! }))
}

for (const [version, afterTimeout] of [
  [1, 'PRODUCER_FENCED'],
  [2, '7/1'],
] as const)
  t.test(`a replaced producer stays fenced in a log of format ${version}`, async (t) => {
    for (const dropped of [undefined, 'CompleteAbort']) {
      const coordinator = new Coordinator()
      const stateOf = (record: EncodedRecord) => states[transactionCodec.decode(record)!.value!.state]
      coordinator.log.push(...fixtureLog(version).filter((record) => stateOf(record) !== dropped))
      coordinator.failOver()
      coordinator.writeMarkers()
      t.equal(coordinator.init('7/0', 'replaced').result, 'PRODUCER_FENCED')
      t.equal(coordinator.init('7/0', 'timed-out').result, afterTimeout)
    }
  })

t.test('format 2 differs from format 1 only by the tag of a timeout', async (t) => {
  const [replaced, timedOut] = [ongoing(), ongoing()]
  replaced.init()
  replaced.advance(maxHoldMs)
  timedOut.advance(timeoutMs)
  for (const coordinator of [replaced, timedOut]) coordinator.writeMarkers()
  const valuesOf = (log: EncodedRecord[]) => log.map(({ value }) => Buffer.from(value!).toString('hex'))
  const written = valuesOf([...replaced.log, ...timedOut.log])
  t.same(written, valuesOf(fixtureLog(2)))
  t.same(
    written.map((value) => value.replace(/0202020002650101$/, '0102020002')),
    valuesOf(fixtureLog(1)),
  )
})

t.test('a timeout does not help its producer once the id has moved on', async (t) => {
  for (const moveOn of [(one: Coordinator) => one.init(), (one: Coordinator) => one.add('7/1', 0)]) {
    const coordinator = ongoing()
    coordinator.advance(timeoutMs)
    coordinator.writeMarkers()
    moveOn(coordinator)
    coordinator.failOver()
    const before = coordinator.state
    const earlier = `7/${Number(before.split('/')[1]) - 1}`
    t.equal(coordinator.init(earlier).result, 'PRODUCER_FENCED', before)
  }
})

t.test('a transaction has fewer partitions if the brokers can replicate only small batches', async (t) => {
  const coordinator = ongoing({ maxBatchBytes: 245_760 })
  const add = (length: number) =>
    coordinator.add('7/0', ...Array.from({ length }, (_, index) => index)).result
  t.equal(add(733), 'POLICY_VIOLATION')
  t.not(add(732), 'POLICY_VIOLATION')
})
