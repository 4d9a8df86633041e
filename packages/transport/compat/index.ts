/** The API of release ef621f8. This folder is frozen: it gets fixes, and no features. */
export {
  /** @deprecated Import it from `@quorate/base`. */
  backoffMs,
  /** @deprecated Import it from `@quorate/base`. */
  EarliestTimer,
  /** @deprecated Import it from `@quorate/base`. */
  sleep,
  /** @deprecated Import it from `@quorate/base`. */
  type BackoffLimits,
  /** @deprecated Import it from `@quorate/base`. */
  type Cancel,
  /** @deprecated Import it from `@quorate/base`. */
  type LogMethod,
} from '@quorate/base'
export {
  /** @deprecated Use `AnsweringEnd`. */
  IncomingRequests,
  /** @deprecated Use `AnsweringEnd`. */
  type IncomingRequestsOptions,
} from './incoming-requests.ts'
export {
  /** @deprecated Use `silentLogger` from `@quorate/base`. */
  silentLogger,
} from './logger.ts'
export {
  /** @deprecated Use `Logger`, and `childLogger` from `@quorate/base`. */
  type LegacyLogger,
} from './logger.ts'
export {
  /** @deprecated Use zod directly, or `checkedOptions` from `@quorate/base`. */
  functionOption,
  /** @deprecated Use zod directly, or `checkedOptions` from `@quorate/base`. */
  parseOptions,
  /** @deprecated Use zod directly, or `checkedOptions` from `@quorate/base`. */
  portOption,
} from './options.ts'
export {
  /** @deprecated Use `RequestingEnd`. */
  PendingRequests,
} from './pending-requests.ts'
export {
  /** @deprecated Use the type without `Legacy`. */
  type LegacyRequestContext,
  /** @deprecated Use the type without `Legacy`. */
  type LegacyRequestHandler,
} from './transport.ts'
export { serveRpc } from './transport.ts'
