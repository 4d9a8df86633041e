import { ControllerLink } from './cluster/controller-link.ts'
import { FeatureGate } from './cluster/features.ts'
import { ProducerIds } from './cluster/producer-ids.ts'
import { TopicCreator } from './cluster/topic-creator.ts'
import { GroupCoordinator } from './coordinator/group-coordinator.ts'
import { TransactionCoordinator } from './coordinator/transaction-coordinator.ts'
import type { Services } from './handlers/handler.ts'
import { ByteQuotas } from './security/byte-quotas.ts'

type Started =
  | 'controller'
  | 'features'
  | 'groups'
  | 'producerIds'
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
  return {
    ...shared,
    groups,
    transactions: new TransactionCoordinator({ ...shared, groups }),
    features: new FeatureGate(store, controller),
    topicCreator: new TopicCreator(controller, settings, logger),
    quotas: new ByteQuotas(store, clock),
  }
}

export function stopServices({ groups, transactions }: Services): void {
  transactions.close()
  groups.close()
}
