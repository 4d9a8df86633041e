import { command, table } from '@quorate/store'
import { z } from 'zod'
import { journal } from '../definition.ts'

/** How often each write has taken effect. */
const effects = table(5, { call: z.int(), count: z.int() }, { key: 'call' })
const sized = { call: z.int(), text: z.string(), resultBytes: z.int() }

/** A result tells for which call it is. */
export function resultOf(call: number, bytes: number): string {
  return String(call).padEnd(bytes)
}

/** The journal, and commands with inputs and results of any size. @param onRun - gets the number of each call that a node runs */
export function burstDefinition(onRun: (call: number) => void) {
  const run = ({ call, resultBytes }: { call: number; resultBytes: number }): string => {
    onRun(call)
    return resultOf(call, resultBytes)
  }
  return {
    ...journal,
    effects,
    get: command({}, sized, (_, input) => run(input)),
    put: command({ effects }, sized, (tx, input) => {
      tx.effects.set({ call: input.call, count: (tx.effects.get(input.call)?.count ?? 0) + 1 })
      return run(input)
    }),
    heartbeat: command({}, sized, (_, input) => run(input), { answerDelayMs: 1 }),
  }
}

export type BurstDefinition = ReturnType<typeof burstDefinition>
