import { diskDuties, urlOf } from '../../../broker/test/shards/duties.ts'

export type Edit = readonly [file: URL, find: string, replace: string]

const source = (file: string): URL => new URL(`../../src/${file}.ts`, import.meta.url)
const server = source('server/serve-shards')
const replica = source('replica/replica')
const round = source('leader/round')
const queue = source('leader/request-queue')
const shutdown = source('server/shutdown')
const copy = source('leader/copy')

function diskRules(layer: string): Record<string, readonly Edit[]> {
  return Object.fromEntries(
    Object.entries(diskDuties).map(([duty, [file, ...edit]]) => [
      `${layer}: ${duty}`,
      [[urlOf(file), ...edit]],
    ]),
  )
}

/** For each rule of decision 95, and each safeguard around them, the edits that leave it out. */
export const rules: Readonly<Record<string, readonly Edit[]>> = {
  ...diskRules('package'),
  'rule 1: a term has the broker epoch': [[server, 'server!.broker.brokerEpoch ?? 0', '0']],
  'rule 2: append only after the named position': [
    [replica, '!isSame(previous, this.position)', 'false'],
    [replica, '!follows || comparePositions(group.position, at) <= 0', 'false'],
  ],
  'rule 2: fill a gap in send': [
    [round, 'await new CatchUp(', 'throw new Error("a gap"); if (false) new CatchUp('],
  ],
  'rule 3: followers confirm a read': [
    [
      round,
      'const there = this.#ports.remote(follower)',
      'const there = group === undefined && this.#reads.length > 0 ? async () => previous : this.#ports.remote(follower)',
    ],
  ],
  'rule 3: an unconfirmed read takes a barrier': [[round, '!this.#isConfirmed', 'false']],
  'rule 4: adopt a newer replica': [[copy, 'comparePositions(position, replica.position) > 0', 'false']],
  'rule 5: the first read stores a version': [[round, 'readCount > 0 && order > 0', 'false']],
  'rule 6: check the followers after an adoption': [[copy, 'this.#onAdoption()', ';']],
  'rule 7: positions only rise': [
    [source('replica/snapshots'), 'order < 0 || (order === 0 && !isInDoubt)', 'false'],
  ],
  'rule 8: a missing replica is lost': [
    [source('server/assignments'), 'broker.suspend(partition, { hasLostData: true, signal })', 'undefined'],
  ],
  'rule 9: a copy retains its groups': [[copy, 'replica.stored.history.pin()', 'undefined']],
  'rule 10: an error after a change is an unknown outcome': [
    [
      round,
      'end(write, outcomeUnknown(error))',
      'end(write, error.code === "BROKER_OUTCOME_UNKNOWN" ? outcomeUnknown(error) : unavailable(error))',
    ],
  ],
  'rule 11: a closing server refuses new requests': [[server, 'shutdown?.hasBegun === false ?', 'true ?']],
  'rule 11: a closing server finishes its requests': [[shutdown, 'await shard.idle()', ';']],
  'a version contains its group': [[replica, 'isStored ? await', 'false ? await']],
  'an erased replica is in doubt': [[replica, 'this.stored.forget()', ';']],
  'a closing server limits its wait': [[shutdown, 'within(clock, maxDrainMs, idle, late)', 'idle']],
  'a closing server keeps its lock until the last call': [
    [server, 'parts.add(await diskAt(options.path))', 'await diskAt(options.path)'],
    [server, 'parts.add(connections)', 'parts.add(connections); parts.add(disk)'],
  ],
  'waiting requests end with the role': [[source('server/assignments'), '!this.#leads(partition)', 'false']],
  'a group is sized by its time': [[round, 'replica.stored.groupSize.changes', 'Infinity']],
  'reads yield': [[round, 'nowMs > endMs', 'false']],
  'a failed group is halved': [[queue, 'Math.ceil(writes.length / 2)', '1']],
  'departed callers are dropped': [[queue, '!caller.hasLeft()', 'true']],
  'followed imports have their own places': [
    [replica, 'copies : followedImports', 'copies : this.#ports.places.backups'],
  ],
  'shardCount takes a barrier': [[source('server/locate'), 'barrierMs !== undefined', 'false']],
  'shardCount drops the routes to a deleted topic': [
    [source('client/routes'), 'known.shard.topicId === this.#topicIds.get(name.topicName)', 'true'],
  ],
  'a failing follower gets a snapshot': [[copy, '!isStorageError(error)', 'true']],
  'a failed storage acknowledges nothing': [
    [server, 'calls.failure = isInstance(cause, Error) ? cause : storageFailed(cause)', ';'],
    [server, '    shutdown?.fail(calls.failure)', 'clock.setTimer(200, () => shutdown?.fail(cause))'],
  ],
}

const executor = source('built-in/executor')
const peers = source('server/peers')
const frames = source('leader/peer-frames')
const batch = source('client/batch')

const eventLog = source('built-in/event-log')
const checks = source('built-in/event-handlers')

/** The same for decisions 97, 107 and 108. */
export const tableRules: Readonly<Record<string, readonly Edit[]>> = {
  ...diskRules('tables'),
  'tables, rule 2: a group without effects is confirmed': [
    [
      round,
      'else this.#writes = taken',
      'else this.#writes = taken; if (change === undefined) this.#respond(taken)',
    ],
  ],
  'tables, rule 6: a later attempt gets the receipt': [[executor, 'receipt.find()', 'undefined']],
  'tables, rule 7: a repeat always leaves a receipt': [[executor, "request.attempt !== 'first'", 'false']],
  'tables, rule 8: the floor refuses old deadlines': [[executor, 'request.deadlineMs < floorMs', 'false']],
  'tables, rule 9: no new deadline after an unknown attempt': [
    [source('built-in/typed-client'), 'if (isRepeat) {', 'if (false) {'],
  ],
  'tables, rule 10: an error after an unknown attempt is unknown': [
    [source('client/calls'), 'if (doubted === undefined) throw error', 'throw error'],
  ],
  'tables: an error after a group was sent fails the storage': [[round, 'this.#ports.fail(error)', ';']],
  'tables: a leader whose own write hangs resigns': [
    [source('leader/shard'), 'this.#writeWatch.held()', ';'],
  ],
  'tables: the leader acknowledges after its own write': [[round, 'await this.#ownWrite', ';']],
  'sharing, rule 1: a frame waits for no replica': [[peers, 'replica.isBusy || ', '']],
  'sharing, rule 2: a group is stored only at the named position': [
    [peers, '!isSame(previous, replica.position)', 'false'],
  ],
  'sharing, rule 2: a group that is not stored is sent again': [
    [frames, '?.[index] === 1', ' !== undefined'],
  ],
  'sharing, rule 3: a question is sent after its reads': [
    [frames, 'this.#questions.delete(brokerId)', ';'],
    [frames, 'confirmApi, null)', 'confirmApi, null).finally(() => this.#questions.delete(brokerId))'],
  ],
  'sharing, rule 4: a follower with newer metadata confirms nothing': [
    [frames, 'theirs.offset <= store.offset', 'true'],
  ],
  'sharing, rule 5: only the addressed process confirms': [
    [frames, 'theirs.incarnationId !== incarnationId', 'false'],
    [frames, 'theirs.brokerEpoch : null', 'true : null'],
    [frames, '(await question) === brokerEpoch', '(await question) === true'],
  ],
  'sharing, rule 6: a question needs a version of this term': [
    [round, 'compareTerms(previous, this.#term!) === 0', 'true'],
  ],
  'sharing, rule 7: a batch responds with its first result': [
    [source('server/batches'), 'this.#isResponding || ', 'true || '],
  ],
  'sharing, rule 8: a failed collection is an unknown outcome': [
    [batch, 'isUnknown ? cause : new Error', 'true ? cause : new Error'],
  ],
  'sharing, rule 9: an abort ends only its own call': [
    [
      batch,
      'this.#giveUp(index, signal.reason)',
      '{ this.#giveUp(index, signal.reason); this.#fail(new RpcError("SHARD_STORAGE_FAILED", "")) }',
    ],
  ],
  'sharing, rule 9: the leader drops an aborted call': [[batch, 'void this.#drop()', ';']],
  'sharing, rule 10: a batch waits only briefly for the one before it': [
    [
      source('client/call-batches'),
      'if (holdMs >= 1) await within(clock, holdMs, unanswered!.answered)',
      'await unanswered?.answered',
    ],
  ],
  'events, rule 1: each block has a mark': [[executor, 'randomInt(2 ** 32, 2 ** 48)', '2 ** 32']],
  'events, rule 2: a leader serves only confirmed blocks': [
    [
      source('built-in/table-replica'),
      'if (log.stored(bounds)) this.feed.interrupt()',
      'log.stored(bounds); this.feed.confirm(bounds)',
    ],
  ],
  'events, rule 3: a check is a confirmed read': [
    [checks, 'shard.confirmed(read,', ';((run, _, to) => void run().then(to.resolve, to.reject))(read,'],
  ],
  'events, rule 5: no wall clock decides the retention': [
    [eventLog, 'this.#clock.now() + this.#offsetMs', 'this.#clock.wallTime()'],
  ],
  "events, rule 5: another leader's block sets the clock": [[eventLog, 'isForeign ? -Infinity', 'false ? 0']],
}
