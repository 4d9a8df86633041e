import type { ControllerImage } from '@quorate/controller'
import { ConsoleError } from '../errors.ts'
import type { Pages } from '../pages.ts'
import type { Permission, Viewer } from '../viewer.ts'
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
const views = new Map<string, View>(Object.entries(all).map(([name, view]) => [`/api/${name}`, view]))

/** A request that is valid and allowed. Requests with the same `key` have the same result. */
interface Prepared {
  readonly key: string
  readonly read: () => unknown
}

/** Finds the view, validates the query and checks the permissions. @throws ConsoleError */
export function prepare(url: string, viewer: Viewer, sources: Sources): Prepared {
  const [path = ''] = url.split('?')
  const view = views.get(path)
  if (view === undefined) throw new ConsoleError('CONSOLE_NOT_FOUND', 'There is no such page.')
  const parsed = view.query.safeParse(Object.fromEntries(new URLSearchParams(url.slice(path.length))))
  if (!parsed.success) {
    const { path: names, message } = parsed.error.issues[0]!
    throw new ConsoleError('CONSOLE_QUERY_INVALID', ['Invalid parameter', ...names, message].join(': '))
  }
  if (viewer.principal === undefined && protectsClients(sources.store.image))
    throw new ConsoleError(
      'CONSOLE_FORBIDDEN',
      'This cluster protects its listeners with TLS or SASL, but the console has no login. Add "tls" to the config file of this node.',
    )
  const missing = view.needs(parsed.data).find((permission) => !viewer.allows(permission))
  if (missing !== undefined) throw new ConsoleError('CONSOLE_FORBIDDEN', denial(viewer, missing))
  return {
    key: JSON.stringify(view.isFiltered ? [url, viewer.principal, viewer.host] : [url]),
    read: () => view.read(parsed.data, sources, viewer),
  }
}

/** An open console must not be a way around the login of a Kafka listener. */
function protectsClients({ brokers }: ControllerImage): boolean {
  return Array.from(brokers).some(({ endPoints }) => endPoints.some((one) => one.securityProtocol !== 0))
}

function denial({ principal }: Viewer, { operation, resourceType, resourceName }: Permission): string {
  const resource = resourceType === 'cluster' ? 'the cluster' : `the ${resourceType} "${resourceName}"`
  return `${principal} needs the ${operation[0]!.toUpperCase()}${operation.slice(1)} permission on ${resource}.`
}
