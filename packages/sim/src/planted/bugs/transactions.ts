import type { Edit, PlantedBug } from '../planted-bug.ts'

const bugIn =
  (name: 'broker' | 'kafka') =>
  (title: string, ...edits: readonly Edit[]): PlantedBug => ({
    name: `transactions: ${title}`,
    package: name,
    application: 'transactions',
    edits,
  })
const [coordinatorBug, partitionBug] = [bugIn('kafka'), bugIn('broker')]

/** Bugs in transactions and KIP-848 groups: aborted reads, lost writes, torn transactions, stuck offsets and second owners. */
export const transactionBugs: readonly PlantedBug[] = [
  partitionBug('the last stable offset ignores open transactions', {
    file: 'records/partition/transactions.ts',
    find: 'this.#unstable.length === 0',
    replace: 'true',
  }),
  partitionBug('a commit is recorded as an abort', {
    file: 'records/partition/transactions.ts',
    find: 'if (isCommit) return',
    replace: '',
  }),
  partitionBug('an abort is not recorded', {
    file: 'records/partition/transactions.ts',
    find: 'if (isCommit) return',
    replace: 'return',
  }),
  partitionBug(
    'a late batch needs no verification',
    {
      file: 'records/partition/producer-states.ts',
      find: 'if (open !== undefined && producerEpoch === epoch) return { token: undefined, coordinatorEpoch }',
      replace: 'return { token: undefined, coordinatorEpoch }',
    },
    {
      file: 'records/partition/producer-states.ts',
      find: 'token === undefined || token !== this.#tokens?.get(producerId)',
      replace: 'false',
    },
  ),
  coordinatorBug('responds before the decision is committed', {
    file: 'coordinator/transaction-coordinator.ts',
    find: 'bypassesLog: () => false',
    replace: "bypassesLog: ({ type }) => type === 'end'",
  }),
  coordinatorBug('a retried marker is an abort', {
    file: 'coordinator/marker-sender.ts',
    find: 'this.#send(leader, wanted, marker)',
    replace: 'this.#send(leader, wanted, { ...marker, isCommit: marker.isCommit && retryMs === minRetryMs })',
  }),
  coordinatorBug('a new coordinator writes no markers', {
    file: 'transactions/transaction-machine.ts',
    find: 'if (transaction.isEnding) this.#decisions.push(transaction.decision())',
    replace: 'if (transaction.isEnding) this.#complete(transaction, step)',
  }),
  coordinatorBug('a new coordinator aborts a decided commit', {
    file: 'transactions/transaction.ts',
    find: 'transaction.state = states[state]',
    replace: "transaction.state = states[state] === 'PrepareCommit' ? 'Ongoing' : states[state]",
  }),
  coordinatorBug('a transaction never times out', {
    file: 'transactions/transaction-machine.ts',
    find: 'transaction.deadlineMs <= step.nowMs',
    replace: '(transaction.deadlineMs = Infinity) < 0',
  }),
  coordinatorBug('a late marker is written', {
    file: 'coordinator/marker-writer.ts',
    find: 'if (isOvertaken) return',
    replace: 'if (false) return',
  }),
  coordinatorBug('a member gets a partition that another is revoking', {
    file: 'consumer-groups/consumer-group.ts',
    find: '[...assigned, ...revoking]',
    replace: '[...assigned]',
  }),
  coordinatorBug('a replay commits pending offsets', {
    file: 'coordinator/shard.ts',
    find: 'isTransactional ? producerId : undefined',
    replace: 'undefined',
  }),
]
