/**
 * Deterministic simulation of whole clusters, with fault injection and invariant checks.
 *
 * @packageDocumentation
 */
export { Violation } from './checks/violation.ts'
export type { Rule } from './checks/violation.ts'
export { runScenario } from './scenario/scenario.ts'
export type { ScenarioOptions, ScenarioReport } from './scenario/scenario.ts'
