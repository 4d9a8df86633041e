import { ControllerLink } from './cluster/controller-link.ts'
import { FeatureGate } from './cluster/features.ts'
import { ProducerIds } from './cluster/producer-ids.ts'
import { TopicCreator } from './cluster/topic-creator.ts'
import { GroupCoordinator } from './coordinator/group-coordinator.ts'
import { TransactionCoordinator } from './coordinator/transaction-coordinator.ts'
import { FetchSessions } from './fetch-sessions/fetch-sessions.ts'
import type { Services } from './handlers/handler.ts'
import { ByteQuotas } from './security/byte-quotas.ts'
import { ConsumerTurns } from './security/consumer-turns.ts'
import { ProducerThrottle } from './security/producer-throttle.ts'

type Started =
  | 'consumerTurns'
  | 'controller'
  | 'features'
  | 'fetchSessions'
  | 'groups'
  | 'producerIds'
  | 'producerThrottle'
  | 'quotas'
  | 'topicCreator'
  | 'transactions'

/** Starts what the handlers of a broker share. None of it needs a socket. */
export function startServices(given: Omit<Services, Started>): Services {
  const { broker, store, clock, logger } = given
  const settings = { ...given.settings, maxBatchBytes: given.replicas.coordinators.maxBatchBytes }
  const controller = new ControllerLink(store, clock)
  const shared = {
    ...given,
    settings,
    brokerId: broker.id,
    controller,
    producerIds: new ProducerIds(controller, broker),
  }
  const groups = new GroupCoordinator(shared)
  const quotas = new ByteQuotas(store, clock)
  return {
    ...shared,
    groups,
    transactions: new TransactionCoordinator({ ...shared, groups }),
    features: new FeatureGate(store, controller),
    topicCreator: new TopicCreator(controller, settings, logger),
    quotas,
    consumerTurns: new ConsumerTurns(quotas, clock),
    producerThrottle: new ProducerThrottle(quotas, clock),
    fetchSessions: new FetchSessions(settings.maxFetchSessionPartitions, given.random),
  }
}

export function stopServices({ groups, transactions }: Services): void {
  transactions.close()
  groups.close()
}
