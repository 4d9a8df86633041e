/** The entry point `@quorate/transport/testing` of release ef621f8. */
export {
  /** @deprecated Import it from `@quorate/base/testing`. */
  manualClock,
  /** @deprecated Import it from `@quorate/base/testing`. */
  type ManualClock,
  /** @deprecated Import it from `@quorate/base/testing`. */
  type ManualClockOptions,
} from '@quorate/base/testing'
