import { childLogger, warningLogger } from '@quorate/base/internal'
import type { NodeOptions } from './options.ts'

/** Security options of a store or a config file, with the options of a node that take their place. */
const replacements = {
  tls: 'transport',
  authorization: 'authorizer',
  superUsers: 'authorizer',
  mechanisms: 'authentication',
  identify: 'authentication',
} as const

/** `openNode` accepts unknown keys, so it would otherwise run unprotected without a sign. */
export function warnOfIgnoredSecurity(options: NodeOptions): void {
  const {
    id,
    listen: address = options.controllers[id],
    logger = warningLogger(['STORE_OPTION_IGNORED']),
  } = options
  for (const [option, used] of Object.entries(replacements))
    if (isSet(Reflect.get(options, option)) && options[used] === undefined)
      childLogger(logger).warn(
        { code: 'STORE_OPTION_IGNORED', option, address },
        `node ${id} at ${address} ignores \`${option}\`; set \`${used}\``,
      )
}

/** An empty list is the default of a config file, and protects nothing. */
function isSet(value: unknown): boolean {
  return Array.isArray(value) ? value.length > 0 : Boolean(value)
}

/** For a node that is only a broker. */
export function warnOfIgnoredBalancer({
  id,
  logger = warningLogger(['STORE_OPTION_IGNORED']),
}: NodeOptions): void {
  childLogger(logger).warn(
    { code: 'STORE_OPTION_IGNORED', option: 'balancer' },
    `node ${id} is not a controller, and ignores \`balancer\`; set it on the controllers`,
  )
}
