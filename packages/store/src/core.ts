/**
 * Definitions and their state machine, without a log. It loads no native code, Raft or sockets. `@quorate/store` has these names too.
 *
 * @packageDocumentation
 */
export { stateMachineOf } from './api/state-machine.ts'
export type { StateMachine } from './api/state-machine.ts'
export { StoreError } from './errors.ts'
export type { StoreErrorCode } from './errors.ts'
export { event, fold, memory, scope, table, value } from './schema/definition/define.ts'
export { entity } from './schema/definition/entity.ts'
export { upcast } from './schema/definition/events.ts'
export type { Upcast } from './schema/definition/events.ts'
export { asInput, asStored } from './schema/definition/marked.ts'
export { migration, renamedFrom } from './schema/definition/migration.ts'
export type { Migration } from './schema/definition/migration.ts'
export type * from './schema/definition/parts.ts'
export type * from './schema/definition/rows.ts'
export type * from './schema/definition/tables.ts'
export { unset } from './schema/definition/unset.ts'
export type { WritesOutput } from './schema/definition/writes.ts'
export { Again, again, command } from './state-machine/commands/command.ts'
export { Refusal, refuse } from './state-machine/commands/refusal.ts'
