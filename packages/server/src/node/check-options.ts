import {
  assertSecurityInPlace,
  childLogger,
  namesOf,
  onlyOptions,
  warningLogger,
} from '@quorate/base/internal'
import type { NodeHttpOptions } from '../http/options.ts'
import type { AuthorizerOptions } from './acl-authorization.ts'
import type { NodeKafkaOptions, NodeOptions } from './options.ts'

const nodeNames = namesOf<NodeOptions>({
  path: true,
  id: true,
  clusterId: true,
  roles: true,
  controllers: true,
  controllerAddresses: true,
  signal: true,
  listen: true,
  endPoints: true,
  clientListeners: true,
  kafka: true,
  http: true,
  handlers: true,
  start: true,
  waitForPeers: true,
  rack: true,
  transport: true,
  credentials: true,
  authentication: true,
  saslMechanisms: true,
  firstUsers: true,
  authorizer: true,
  raft: true,
  sessionTimeoutMs: true,
  balancer: true,
  heartbeatIntervalMs: true,
  initialRegistrationTimeoutMs: true,
  controlledShutdownTimeoutMs: true,
  clock: true,
  random: true,
  logger: true,
})
const kafkaNames = namesOf<NodeKafkaOptions>({
  listeners: true,
  storage: true,
  logDir: true,
  settings: true,
  faults: true,
  replication: true,
})
const httpNames = namesOf<NodeHttpOptions>({
  host: true,
  port: true,
  allowedHosts: true,
  console: true,
  trustedNetwork: true,
  tls: true,
})
const httpTlsNames = namesOf<NonNullable<NodeHttpOptions['tls']>>({ credentials: true, minVersion: true })
const authorizerNames = namesOf<AuthorizerOptions>({ superUsers: true, allowEveryoneIfNoAclFound: true })

/** Checks what only `openNode` reads. Its parts check the rest. @throws TypeError */
export function checkNodeOptions(options: NodeOptions): void {
  onlyOptions('openNode', options, nodeNames)
  const { id, roles, kafka, http, authorizer, balancer, controllers, controllerAddresses } = options
  onlyOptions('openNode: kafka', kafka, kafkaNames)
  onlyOptions('openNode: http', http, httpNames)
  onlyOptions('openNode: http.tls', http?.tls, httpTlsNames)
  onlyOptions('openNode: authorizer', authorizer, authorizerNames)
  assertSecurityInPlace(
    'openNode',
    { authentication: options.authentication },
    { authorizer, superUsers: authorizer?.superUsers },
  )
  if (kafka?.listeners.some((listener) => 'mechanisms' in listener))
    throw new TypeError("openNode: kafka.listeners: unknown option 'mechanisms'; expected saslMechanisms")
  const isController = roles.includes('controller')
  if (kafka !== undefined && !roles.includes('broker'))
    throw new TypeError('openNode: `kafka` requires the role broker')
  if (controllerAddresses !== undefined && (isController || Object.keys(controllers).length > 0))
    throw new TypeError(
      'openNode: `controllerAddresses` requires empty `controllers`, and a node that is only a broker',
    )
  if (balancer && !isController)
    childLogger(options.logger ?? warningLogger(['STORE_OPTION_IGNORED'])).warn(
      { code: 'STORE_OPTION_IGNORED', option: 'balancer' },
      `node ${id} is not a controller, and ignores \`balancer\`; set it on the controllers`,
    )
}
