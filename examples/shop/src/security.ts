import type { MonitorOptions } from '@quorate/monitor'
import type { ClientListener, MemberOptions, StoreAuthorization } from '@quorate/store'
import { type Need, scramMechanism } from '@quorate/transport'
import { tcp, tlsFiles } from '@quorate/transport-tcp'
import type { Logger } from 'pino'
import { secretPath } from './settings.ts'
import { mechanism, roles, watchUsers } from './users.ts'

/** The options with which each listener is secured. */
export interface Security {
  readonly store?: Pick<MemberOptions, 'transport' | 'authentication' | 'authorization'>
  readonly operators?: Omit<ClientListener, 'listen'>
  readonly monitor?: Pick<MonitorOptions, 'tls'>
}

/** Nodes trust every certificate of `ca.crt` as a node, so that authority must sign nothing else. People log in with the passwords of users.json. */
export async function loadSecurity(logger: Logger): Promise<Security> {
  const userOf = await watchUsers(logger)
  const mechanisms = [
    scramMechanism({ mechanism, credentialOf: (name) => userOf(`User:${name}`)?.credential }),
  ]
  const rightsOf = (principal: string) =>
    principal === 'Node:shop' ? roles.admin : userOf(principal)?.rights
  const needs = (operation: string) => (): Need[] => [
    { operation, resourceType: 'shop', resourceName: 'shop' },
  ]
  const authorization: StoreAuthorization = {
    isAllowed: ({ principal, operation }) => rightsOf(principal)?.includes(operation) === true,
    commandNeeds: needs('write'),
    eventNeeds: needs('read'),
    rowNeeds: needs('read'),
    consumerNeeds: needs('alter'),
    audit: logger.child({ audit: true }),
  }
  const own = { certificate: secretPath('tls.crt'), key: secretPath('tls.key') }
  const files = tlsFiles({ ...own, authorities: secretPath('ca.crt') })
  return {
    store: {
      transport: tcp({ tls: { credentials: files }, logger }),
      authentication: { identify: () => 'Node:shop' },
      authorization,
    },
    operators: {
      transport: tcp({ tls: { credentials: files, requireClientCertificate: false }, logger }),
      authentication: { mechanisms },
    },
    monitor: { tls: { credentials: tlsFiles(own) } },
  }
}
