import type { StateMachine } from '@quorate/raft'
import { Violation } from './violation.ts'

/**
 * Checks the contract of `StateMachine` on the order and overlap of calls.
 *
 * @param report - receives what is wrong; a check must not throw inside the node
 */
export function withCheckedCalls(
  machine: StateMachine,
  report: (violation: Violation) => void,
): StateMachine {
  /** The call of `resume`, `load` or an awaited `apply` that is pending. */
  let running: string | undefined
  let isPaused = false
  let hasBeenCalled = false
  const wrong = (what: string): void => report(new Violation('calls of a state machine do not overlap', what))
  const enter = (method: string): void => {
    if (running !== undefined) wrong(`${method} is called during ${running}`)
    if (isPaused && ['apply', 'leadership', 'ready'].includes(method))
      wrong(`${method} is called during ready`)
    if (method === 'resume' && hasBeenCalled) wrong('resume is not the first call')
    hasBeenCalled = true
  }
  const alone = async <Result>(method: string, call: () => Result): Promise<Awaited<Result>> => {
    enter(method)
    running = method
    try {
      return await call()
    } finally {
      running = undefined
    }
  }
  const brief = <Result>(method: string, call: () => Result): Result => {
    enter(method)
    return call()
  }
  const applying: (method: string, call: () => void) => unknown = machine.awaitsApply === true ? alone : brief
  return {
    ...machine,
    ...(machine.resume && { resume: (isUsable) => alone('resume', () => machine.resume!(isUsable)) }),
    apply: (batches) => applying('apply', () => machine.apply(batches)),
    leadership: (leadership) => brief('leadership', () => machine.leadership(leadership)),
    snapshot: () => brief('snapshot', () => machine.snapshot!()),
    canSnapshot: () => brief('canSnapshot', () => machine.canSnapshot?.() !== false),
    load: (contents, snapshot) => alone('load', () => machine.load!(contents, snapshot)),
    ready() {
      const pause = brief('ready', () => machine.ready?.())
      const end = (): void => void (isPaused = false)
      isPaused = pause !== undefined
      void pause?.then(end, end)
      return pause
    },
  }
}
