import { createInterface } from 'node:readline/promises'
import { escapeControls, escapeLines } from '../render/escape.ts'
import { describeFailure } from './failure.ts'
import type { Directory } from '../admin/shell/tree.ts'
import { type Answer, completions, type Position, runLine } from '../admin/shell/commands.ts'

/** Where a person types, and reads. */
export interface ShellStreams {
  readonly input: NodeJS.ReadableStream
  readonly output: NodeJS.WritableStream
}

/**
 * Reads and executes lines until `exit` or the end of the input.
 *
 * @param root - called for each line, because live metadata may have changed
 */
export async function runShell(
  root: () => Directory,
  { input, output }: ShellStreams,
  signal: AbortSignal,
): Promise<void> {
  let path: readonly string[] = []
  const position = (): Position => ({ root: root(), path })
  const terminal = createInterface({
    input,
    output,
    completer: (line: string): [string[], string] => [
      completions(position(), line).map(escapeControls),
      line.split(/\s+/).at(-1) ?? '',
    ],
  })
  let isOver = false
  terminal.once('close', () => (isOver = true))
  const prompt = (): void => {
    // Lines of a file are still there when it has ended.
    if (isOver) return
    terminal.setPrompt(escapeControls(`/${path.join('/')}> `))
    terminal.prompt()
  }
  const stop = (): void => terminal.close()
  signal.addEventListener('abort', stop, { once: true })
  try {
    prompt()
    for await (const line of terminal) {
      const words = line.trim().split(/\s+/)
      if (words[0] === 'exit' || words[0] === 'quit') return
      path = print(() => runLine(position(), words), output) ?? path
      prompt()
    }
  } finally {
    signal.removeEventListener('abort', stop)
    terminal.close()
  }
}

/** Prints the output of `run`, or its error. @returns the new position */
function print(run: () => Answer, output: NodeJS.WritableStream): readonly string[] | undefined {
  try {
    const { lines, path } = run()
    for (const line of lines) output.write(`${escapeLines(line)}\n`)
    return path
  } catch (error) {
    output.write(`${describeFailure(error).line}\n`)
    return undefined
  }
}
