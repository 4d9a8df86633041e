import { openBroker as open } from '../src/broker.ts'
import type { Broker } from './broker.ts'
import type { BrokerOptions } from './options.ts'

interface LegacyOpenBroker {
  /** @deprecated Pass `endPoints`, `logDirs` and a store of `controller` instead of `endpoints` and `controllers`. */
  (options: BrokerOptions): Promise<Broker>
}

/** Starts a broker. It registers and catches up in the background; `ready` waits for that. */
export const openBroker = ((options: never) =>
  (options as Partial<BrokerOptions> | undefined)?.controllers === undefined
    ? open(options)
    : import('./broker.ts').then((legacy) => legacy.openBroker(options))) as unknown as LegacyOpenBroker &
  typeof open
