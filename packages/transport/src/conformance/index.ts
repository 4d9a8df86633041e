/**
 * Conformance suites for transports, clocks and random sources, for any test runner.
 *
 * @packageDocumentation
 */
import { cancellationScenarios } from './cancellation.ts'
import { faultScenarios } from './faults.ts'
import { Harness } from './harness.ts'
import type { TransportSupports, TransportUnderTest } from './harness.ts'
import { lifecycleScenarios } from './lifecycle.ts'
import { limitScenarios } from './limits.ts'
import { peerScenarios } from './peers.ts'
import { requestScenarios } from './requests.ts'
import { rpcScenarios } from './rpc.ts'
import { runRpcScenario } from './rpc-harness.ts'
import { securityScenarios } from './security.ts'
import { statedLimitScenarios } from './stated-limit.ts'

export { clockConformance, randomConformance } from './clock.ts'
export type { ClockConformanceOptions, ClockUnderTest, RandomConformanceOptions } from './clock.ts'
export type { Faults, TransportSupports, TransportUnderTest } from './harness.ts'

/** Options of {@link transportConformance}. */
export interface TransportConformanceOptions {
  /** Registers a test with the runner: `t.test` of tap, `test` of node:test, and so on. */
  readonly test: (name: string, run: () => Promise<void>) => unknown
  /** Creates a new transport. It is called once per scenario. */
  readonly create: () => TransportUnderTest | Promise<TransportUnderTest>
  /** The optional features that the transport supports. @default {} */
  readonly supports?: TransportSupports
}

/**
 * Registers one test for each rule of the port, including the frame limit that the transport states, if any.
 *
 * The suite accepts a limit of any size. A store or a broker also needs frames of 256 KiB or more, and of 16 MiB if the transport
 * states no limit in `maxFrameBytes`.
 *
 * @returns the names of the scenarios that were skipped because they need an unsupported feature
 */
export function transportConformance({
  test,
  create,
  supports = {},
}: TransportConformanceOptions): readonly string[] {
  const leftOut: string[] = []
  for (const scenario of [
    ...requestScenarios,
    ...limitScenarios,
    ...statedLimitScenarios,
    ...cancellationScenarios,
    ...lifecycleScenarios,
    ...peerScenarios,
    ...faultScenarios,
  ]) {
    if (scenario.needs !== undefined && supports[scenario.needs] !== true) {
      leftOut.push(scenario.name)
      continue
    }
    test(scenario.name, async () => {
      const harness = new Harness(await create())
      try {
        await scenario.run(harness)
      } finally {
        await harness.close()
      }
    })
  }
  return leftOut
}

/** Registers one test for each rule of the RPC layer, running on the transport that `create` returns. */
export function rpcConformance({ test, create }: Omit<TransportConformanceOptions, 'supports'>): void {
  for (const scenario of [...rpcScenarios, ...securityScenarios]) {
    test(scenario.name, async () => runRpcScenario(scenario, await create()))
  }
}
