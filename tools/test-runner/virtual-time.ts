/** Loaded before the test files that declare virtual time. */
import { startVirtualTime } from '../../testkit/src/virtual-time/index.ts'

// `pnpm check:previous` sets this for the tests of a release that pass only on some dates.
const day = process.env['QUORATE_TEST_DAY']

// About what an event takes in real time, so that a test which writes until a timer fires does as much work as on the real clock.
await startVirtualTime({ eventMs: 1 / 16, startMs: day === undefined ? Date.now() : Date.parse(day) })
