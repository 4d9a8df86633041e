/**
 * Measures systems in turns. Each stays open in a process of its own, and only one of them is given work at a time. A turn lasts about
 * a second, so a change of the machine's speed affects all of them alike. Their scripts must ask for the same number of turns.
 */
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { ask, nextMessage, startChild, terminate } from '@quorate/testkit'
import { onCheckout, thisCheckout } from './checkout.ts'

/** A script that calls {@link nextTurn} before each part of its work, and {@link finish} at the end. */
export interface Side {
  readonly script: string
  readonly args: readonly string[]
  /** The installed checkout whose packages it imports. @default this one */
  readonly checkout?: string | undefined
}

const waiting = 'waiting'

/** Ends this process's turn, and waits for its next one. A script that was started by hand does not wait. */
export async function nextTurn(): Promise<void> {
  if (process.send === undefined) return
  const turn = once(process, 'message')
  process.send(waiting)
  await turn
}

/** Calls `work` for consecutive ranges of up to `perTurn` of `count` items, each in a turn of its own. */
export async function inSlices(
  count: number,
  perTurn: number,
  work: (from: number, to: number) => unknown,
): Promise<void> {
  for (let from = 0; from < count; from += perTurn) {
    await nextTurn()
    await work(from, Math.min(count, from + perTurn))
  }
}

/** Sends this process's result, or prints it if the script was started by hand. */
export function finish(result: object | number): void {
  if (process.send === undefined) process.stdout.write(`${JSON.stringify(result)}\n`)
  else process.send(result)
  // Its exit could otherwise overtake the message.
  process.channel?.ref()
}

/** Starts the sides, and gives them turns until they have finished. @returns their results @throws Error if one of them exits before */
export async function takeTurns<Result>(sides: readonly Side[]): Promise<Result[]> {
  const children: ChildProcess[] = []
  const messages: unknown[] = []
  try {
    for (const { script, args, checkout = thisCheckout } of sides) {
      const flags = ['--no-warnings', '--expose-gc', ...onCheckout(checkout)]
      children.push(startChild(script, args, flags, { serialization: 'advanced' }))
      messages.push(await nextMessage(children.at(-1)!))
    }
    while (messages.includes(waiting))
      for (const [index, child] of children.entries())
        if (messages[index] === waiting) messages[index] = await ask(child, 'go')
    return messages as Result[]
  } finally {
    await Promise.all(children.map((child) => terminate(child)))
  }
}
