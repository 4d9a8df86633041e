import type { ControllerImage } from '@quorate/controller'
import { ConsoleError, type Prepared, prepareView, type Viewer } from '@quorate/monitor/internal'
import { isLoading } from '@quorate/store/internal'
import type { Pages } from '../pages.ts'
import { cluster } from './cluster.ts'
import { group, groups } from './groups.ts'
import { diff, log } from './log.ts'
import { partitions, records } from './partitions.ts'
import { topics } from './topics.ts'
import type { Sources, View } from './view.ts'

const all: { readonly [Name in keyof Pages]: View<Pages[Name]> } = {
  cluster,
  topics,
  partitions,
  records,
  groups,
  group,
  log,
  diff,
}

/** Finds the view, validates the query and checks the permissions. @throws ConsoleError */
export function prepare(url: string, viewer: Viewer, sources: Sources): Prepared {
  const prepared = prepareView(all, url, viewer, sources)
  if (viewer.principal === undefined && protectsClients(sources.store.image))
    throw new ConsoleError(
      'CONSOLE_FORBIDDEN',
      'This cluster protects its listeners with TLS or SASL, but the console has no login. Add "tls" to the config file of this node.',
    )
  // The cluster page shows the state of the quorum, which explains the wait.
  if (url.split('?')[0] === '/api/cluster') return prepared
  return {
    key: prepared.key,
    read() {
      if (!isLoading(sources.store)) return prepared.read()
      throw new ConsoleError('CONSOLE_UNAVAILABLE', 'This node has not loaded the metadata yet.')
    },
  }
}

/** An open console must not be a way around the login of a Kafka listener. */
function protectsClients({ brokers }: ControllerImage): boolean {
  return Array.from(brokers).some(({ endPoints }) => endPoints.some((one) => one.securityProtocol !== 0))
}
