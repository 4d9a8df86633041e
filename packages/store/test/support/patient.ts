/** Stores and clients for tests on the real clock, whose commands must not time out on a busy machine. */
import {
  connectStore as connectPlainly,
  openStore as openPlainly,
  type StoreOptions,
} from '../../src/index.ts'

/** Time on a test's own clock does not depend on the machine. */
const patient = <Options extends Pick<StoreOptions, 'clock'>>(options: Options): Options =>
  options.clock === undefined ? { commandTimeoutMs: 30_000, ...options } : options

export const openStore: typeof openPlainly = (definition, options) =>
  openPlainly(definition, patient(options))

export const connectStore: typeof connectPlainly = (definition, options) =>
  connectPlainly(definition, patient(options))
