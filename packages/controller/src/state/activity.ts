import type { ClusterView } from './cluster.ts'

/** Whether a broker may lead partitions and join ISRs: it is registered, unfenced and not shutting down. */
export function isActive({ brokers }: Pick<ClusterView, 'brokers'>, brokerId: number): boolean {
  const broker = brokers.get(brokerId)
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown
}
