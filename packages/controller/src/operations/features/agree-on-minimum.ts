import type { Cluster } from '../../state/cluster.ts'
import { ConfigResource } from '../../state/configs.ts'
import { clusterConfig } from '../configs/effective.ts'

const minimum = 'min.insync.replicas'

/** With eligible leader replicas, `min.insync.replicas` must be set for the cluster and for no single broker. */
export function agreeOnMinimum(tx: Cluster): void {
  const { broker } = ConfigResource
  if (tx.configs.get([broker, '', minimum]) === undefined)
    tx.configs.set({
      resourceType: broker,
      resourceName: '',
      name: minimum,
      value: clusterConfig(tx, minimum),
    })
  for (const { resourceName, name } of tx.configs.prefix([broker]))
    if (resourceName !== '' && name === minimum) tx.configs.delete([broker, resourceName, name])
}
