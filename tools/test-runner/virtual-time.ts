/** Loaded before the test files that declare virtual time. */
import { startVirtualTime } from '../../testkit/src/virtual-time/index.ts'

// About what an event takes in real time, so that a test which writes until a timer fires does as much work as on the real clock.
await startVirtualTime({ eventMs: 1 / 16, startMs: Date.now() })
