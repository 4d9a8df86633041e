type Edit = readonly [file: string, find: string, replace: string]

/** @param file - relative to this package */
export function urlOf(file: string): URL {
  return new URL(`../../${file}`, import.meta.url)
}

const leader = 'src/own-data/shards/shard-leader.ts'
const follower = 'src/own-data/shards/local-shards.ts'
const label = 'src/own-data/shards/labelled-disk.ts'
const application = 'test/shards/counters.ts'
const stamper = 'src/stamps/stamper.ts'

/** Those of decisions 103 and 104. Every layer leaves them out. */
export const diskDuties: Record<string, Edit> = {
  'compare the recorded stamp': [stamper, 'isOutdated(found, process)', 'false'],
  'stamp a disk that has changed': ['src/own-data/shard-server.ts', 'disk.stamper.changed', '() => {}'],
  'record only a durable stamp': [
    stamper,
    'await this.#write(history)',
    'this.#write(history).catch(() => {})',
  ],
  'elect no empty replica': [
    '../controller/src/operations/partitions/partition-change.ts',
    '!mayHaveData && !withData.some(rules.isRegistered)',
    '!withData.some(rules.isRegistered)',
  ],
  'elect a disk that has returned': [
    '../controller/src/state/emptiness.ts',
    'hasReturned ? lostReplica : undefined',
    'undefined',
  ],
  'announce the first write': [leader, 'firstWrites.isDue(this.#partition)', 'false'],
  'mark a new shard as unwritten': [
    '../controller/src/operations/topics/new-partitions.ts',
    'setUnwritten(tx, topicId, shardIds, true)',
    '',
  ],
}

/** For each duty of a sharded system, the edit that leaves it out. */
export const duties: Record<string, Edit> = {
  ...diskDuties,
  'confirm only an equal follower': [leader, 'if (!link.isEqual) return false', ''],
  'wait for a confirmed follower': [leader, 'this.#confirmed.add(brokerId)', ''],
  'wait for the ISR': [leader, '!link.isEqual && this.#isElectable(id)', 'false'],
  'require the minimum': [leader, 'isBelowMinimum(this.#partition, this.#minimum)', 'false'],
  'remove a laggard': [leader, 'this.#removal.wake()', ';'],
  'resign when isolated': [leader, 'this.#ports.resign(this.#partition)', ''],
  'confirm a read': ['src/own-data/shard-server.ts', 'await store.barrier({ signal })', ''],
  'refuse another leader epoch': [follower, 'token.leaderEpoch !== leaderEpoch', 'false'],
  'refuse an overtaken request': [follower, 'isOlder(token, shard.accepted)', 'false'],
  'wait for a pending deletion': [follower, ' || this.#unopened.has(shard)', ''],
  'give an empty disk a new id': [label, 'randomId(options.random)', 'String(options.brokerId)'],
  "refuse another server's disk": [label, 'label.brokerId !== brokerId', 'false'],
  'wait for the registration in the image': [
    'src/lifecycle/lifecycle-driver.ts',
    '!hasRegistration(store.image, registration, brokerEpoch)',
    'false',
  ],
  'lead nothing when displaced': [
    'src/lifecycle/displacement.ts',
    'registered.incarnationId !== this.#incarnationId',
    'false',
  ],
  'keep the eligible leaders without a leader': [
    '../controller/src/operations/configs/forget-eligible.ts',
    '(topic ? offline.of(topic.topicId) : offline.total) === 0',
    'true',
  ],
  'let the followers confirm a read': [
    application,
    "this.#send(id, follower, 'confirm', (own) => own)",
    'Promise.resolve()',
  ],
  'copy atomically': [application, "'probe', (own) => own", "'probe', () => ''"],
  'make a follower equal': [
    application,
    "'copy', () => whole",
    "'copy', (own) => own + whole.slice(own.length)",
  ],
}
