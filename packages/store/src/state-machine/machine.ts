import type { Engine } from './engine.ts'

/** The engine without its typed read API. */
export type Machine = Omit<Engine, 'imageOf' | 'changes' | 'recordsOf' | 'everyRecord' | 'countRecords'>
