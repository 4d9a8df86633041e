/** What `tap` resolves to in a shared process. The binding is live, so a support module that several files import follows the file that runs. */
import type { Test } from 'tap'

let current: Test

export { current as default }

export function setCurrentTest(test: Test): void {
  current = test
}
