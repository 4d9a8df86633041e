/**
 * Coverage counters, which show that a campaign reached the situations that it should test.
 *
 * A checker that reports nothing about truncations proves nothing if there were none.
 */
const commonReachNames = [
  'elections',
  'lostElections',
  'preVoteRefusals',
  'votesRefused',
  'checkQuorumResignations',
  'resignations',
  'leaderCrashes',
  'crashes',
  'crashesAfterSending',
  'restartsWithVote',
  'writesLostInCrash',
  'tornTails',
  'gracefulRestarts',
  'stops',
  'clockJumps',
  'truncations',
  'divergences',
  'fencedFetches',
  'corruptReads',
  'misdirectedReads',
  'failedWrites',
  'failedWritesPersisted',
  'slowDisks',
  'messagesLost',
  'messagesDuplicated',
  'messagesBlocked',
  'partitions',
  'deadMinorities',
  'proposalsAcknowledged',
  'reads',
  'readsRefused',
  'transfers',
  'unequalTransfers',
  'snapshotsCompleted',
  'snapshotsLoaded',
  'snapshotsNamed',
  'snapshotsInstalled',
  'installsResumed',
  'pullsFromNextLeader',
  'corruptChunks',
  'snapshotsDamaged',
  'crashesAfterSnapshot',
  'votersAdded',
  'votersRemoved',
  'leadersRemoved',
  'voterChangesRefused',
  'voterChangesUnknown',
  'votersTakenBack',
  'disksReplaced',
  'votersFormatted',
  'joinsCutOff',
  'rivalLeaders',
  'diskStallResignations',
] as const

/** What happens only on links with a capacity or a frame limit. */
const linkReachNames = ['messagesQueued', 'slowLinks', 'largeFrames', 'batchParts'] as const

/** What happens only where most disks are lost in the end. */
const lossReachNames = [
  'majoritiesLost',
  'secondQuorums',
  'wipedWithPrefix',
  'wipedBesideStaleVoter',
] as const

/** What happens only where registers are written. */
const registerReachNames = [
  'generatorSnapshots',
  'awaitedApplies',
  'proposalsLost',
  'proposalsRefused',
  'outcomesUnknown',
  'sessionsOpened',
  'sessionsExpired',
  'sessionRetries',
  'sessionRepeats',
  'leaseReads',
  'readsAtOldLeaders',
] as const

/** What happens only where stores run on the nodes. */
const storeReachNames = [
  'commandsAnswered',
  'commandsRefused',
  'commandsUnknown',
  'commandsForwarded',
  'commandsRemembered',
  'largeChanges',
  'largeChangesCutShort',
  'upgrades',
  'downgrades',
  'commandsAheadOfLeader',
  'commandsAheadOfMember',
  'newerEvents',
  'newerFieldsCarried',
  'recordsReadAgain',
  'historiesGone',
  'historiesBegun',
  'historiesBegunLate',
  'eventsAppended',
  'conditionsFailed',
  'keysRepeated',
  'streamsRead',
  'eventsDelivered',
  'indexesDamaged',
  'startsWithDiskTables',
  'partialTableMerges',
  'checkpointsResumed',
  'clientUpgrades',
  'clientDowngrades',
  'clientReads',
  'eventsOfNewType',
  'eventsOfNewRecordId',
  'eventsUpcast',
  'eventsUnreadable',
  'readsByNewTag',
  'tagsPending',
  'joinsAfterNarrowing',
  'eventsRemoved',
  'eventsMasked',
  'purgesCompleted',
  'purgesIncomplete',
  'readsAfterPurge',
  'resultsPurged',
  'copiesExtended',
  'backupsRestored',
  'exportsChecked',
  'bucketFaults',
  'archiveGaps',
  'basesExpired',
  'pointsRestored',
  'migrationSteps',
  'restoresBeforeMigration',
  'restoresAfterMigration',
  'imagesChecked',
  'noticesHandled',
  'entitiesDecided',
  'entitiesLoaded',
  'eventsConsumed',
  'consumersTakenOver',
  'handlersFenced',
  'batchesConsumed',
  'keysOvertaken',
  'deadlinesMet',
  'eventsParked',
  'consumersManaged',
  'returnsOnAbort',
  'callsHung',
  'handlerDeaths',
  'handlerOutages',
  'pausesByFailure',
  'parkedLimitsReached',
] as const

/** What happens only where instances of a service run on the nodes. */
const instanceReachNames = [
  'locksTaken',
  'locksLost',
  'lateWritesRefused',
  'readersTogether',
  'semaphoresFull',
  'leadershipsTaken',
  'sessionsOverFailovers',
  'sessionsEnded',
  'sessionsOfDeadEnded',
  'instancesLeft',
  'runsClaimed',
  'runsRefused',
  'settingsChanged',
  'settingsUnchanged',
  'watchSteps',
  'watchesResumed',
] as const

/** What happens in a fleet, and to the clients that follow its rows. */
const fleetReachNames = [
  'elections',
  'crashes',
  'gracefulRestarts',
  'stops',
  'pausesAfterSending',
  'partitions',
  'messagesLost',
  'backupsRestored',
  'restoresThatLostWrites',
  'commandsAnswered',
  'membersJoined',
  'idsTakenOver',
  'sessionsEnded',
  'sessionsOverFailovers',
  'startsOnVoters',
  'startsOnObservers',
  'startsOnClients',
  'unitsHandedOver',
  'unitsRestarted',
  'unitsTakenFromDead',
  'unitsTakenFromPaused',
  'unitsTakenFromFenced',
  'actsAfterRestore',
  'startsAfterRestore',
  'workReturnedLate',
  'workReturnedEarly',
  'workFailed',
  'deltasChecked',
  'deletionsDelivered',
  'iterationsResumed',
  'firstResets',
  'resetsAfterAbsence',
  'resetsAfterRestore',
  'idleFleetsChecked',
] as const

/** What happens to the clients of a store. */
const clientReachNames = [
  'slowRestarts',
  'snapshotsInstalled',
  'disksReplaced',
  'partitions',
  'votersRetired',
  'backupsRestored',
  'storesMoved',
  'backendsChanged',
  'failingReadsChecked',
  'otherStoresRun',
  'commandsAnswered',
  'commandsDenied',
  'commandsInDoubt',
  'readsChecked',
  'deltasChecked',
  'recoveriesChecked',
  'sessionsOverFailovers',
  'closedClientsChecked',
  'orderlyRestarts',
  'clientReads',
  'eventsDelivered',
  'runsThatDeferred',
  'runsThatClosedGates',
  'runsWithBackpressure',
  'burstsThroughRelays',
  'clientsStoppedReading',
  'queuesOverflowed',
  'heartbeatsBesideBursts',
] as const

/** What happens only where there are controllers and brokers. */
const brokerReachNames = [
  'brokersRegistered',
  'brokersReplaced',
  'brokersStopped',
  'brokersUnregistered',
  'brokersFencedThemselves',
  'brokersReturned',
  'deadBrokersFenced',
  'livingBrokersFenced',
  'topicsCreated',
  'topicsDeleted',
  'partitionsReassigned',
] as const

/** What happens where faults last. */
const lastingReachNames = ['lastingFaults', 'connectionsSilenced'] as const

/** What happens there in a store. */
const signalReachNames = [
  ...lastingReachNames,
  'signalsChecked',
  'problemsReported',
  'healthyClusters',
] as const

/** What happens only where brokers hold records. */
const recordReachNames = [
  'batchesAcknowledged',
  'batchesRetried',
  'batchesConsumed',
  'incrementalFetches',
  'fetchesThrottled',
  'topicsDeleted',
  'partitionLeadersElected',
  'uncleanElections',
  'powerCuts',
  'writesInterrupted',
  'lastWritesDamaged',
  'partitionsResumed',
  'movesThrottled',
  'movesRetargeted',
  'movesCancelled',
  'balancerMoves',
  'onlyCopiesLeft',
  'isrsShrunk',
  'isrsExpanded',
  'replicasTruncated',
  'replicasReset',
  'rangesCompacted',
  'partitionDisksFull',
  'replicasDamaged',
  'partitionDisksWiped',
  'imagesStalled',
  'allBrokersStopped',
  'startsOnCopies',
  'startsOnNewDisks',
  'disksReturned',
  'disksAwaited',
  'stampsSlowed',
  'stampsRefused',
  'stampsFailed',
  'stampsCut',
] as const

/** What happens with transactions and KIP-848 groups. */
const transactionReachNames = [
  'transactionsCommitted',
  'transactionsAborted',
  'transactionsAbandoned',
  'producersFenced',
  'requestsDelayed',
  'batchesConsumed',
  'stableOffsetsFetched',
  'stableOffsetsSettled',
  'partitionsAssigned',
  'balancerMoves',
  'internalPartitionsBalanced',
  'uncleanElections',
  'replicasTruncated',
  'rangesCompacted',
  'partitionDisksFull',
  'replicasDamaged',
  'partitionDisksWiped',
] as const

/** What happens only with a lying node. */
const liarReachNames = [
  'requestsForged',
  'responsesAltered',
  'liesLogged',
  'clonesStopped',
  'rollbacksRefused',
] as const

const forkReachNames = [
  'storesCopied',
  'forksParted',
  'forkPointsRestored',
  'forkPointsRefused',
  'pointsBeforeForkRestored',
  'forkGapsChecked',
] as const

/** What can happen in a campaign, by what runs on its nodes. */
export const reachNames = {
  registers: [
    ...commonReachNames,
    ...lossReachNames,
    ...registerReachNames,
    ...lastingReachNames,
    ...linkReachNames,
  ],
  stores: [
    ...commonReachNames,
    ...lossReachNames,
    ...storeReachNames,
    ...forkReachNames,
    ...signalReachNames,
    'causesNamed',
    'wrongClocksLed',
    'spareVotersStopped',
    ...linkReachNames,
  ],
  'shared-log': ['commandsAnswered', 'purgesCompleted', ...forkReachNames, ...signalReachNames],
  instances: [...commonReachNames, ...instanceReachNames],
  client: clientReachNames,
  fleet: fleetReachNames,
  brokers: [...commonReachNames, ...brokerReachNames, ...signalReachNames, ...linkReachNames],
  records: [...commonReachNames, ...recordReachNames],
  transactions: [...commonReachNames, ...transactionReachNames],
  liar: [
    'elections',
    'crashes',
    'truncations',
    'snapshotsInstalled',
    'proposalsAcknowledged',
    ...liarReachNames,
  ],
} as const

const allNames = [
  ...new Set([
    ...reachNames.registers,
    ...reachNames.stores,
    ...instanceReachNames,
    ...clientReachNames,
    ...fleetReachNames,
    ...brokerReachNames,
    ...recordReachNames,
    ...transactionReachNames,
    ...liarReachNames,
  ]),
]

/** The name of one counter. */
export type ReachName = (typeof allNames)[number]

/** How often each thing happened. */
export type Reach = Record<ReachName, number>

/** All counters at zero. */
export function noReach(): Reach {
  return Object.fromEntries(allNames.map((name) => [name, 0])) as Reach
}

/** Adds what `more` reached to `total`. */
export function addReach(total: Reach, more: Readonly<Reach>): void {
  for (const name of allNames) total[name] += more[name]
}
