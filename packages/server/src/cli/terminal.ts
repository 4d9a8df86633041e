import { styleText } from 'node:util'
import type { Address } from '@quorate/transport'
import { escapeControls, escapeLines } from '../render/escape.ts'

/** Sent over the IPC channel, if there is one, when the node is ready. */
export interface ReadyMessage {
  readonly type: 'ready'
  readonly nodeId: number
  readonly address: Address
}

/** The input and output of a command. */
export interface Terminal {
  /** Writes one line to standard output. The style applies only on a terminal. */
  print(line: string, style?: Style): void
  /**
   * Resolves when standard output can take more. Only for commands that do nothing but print: once a command has called it, the
   * process exits when the reader closes the pipe. @default resolves at once
   */
  readonly drained?: () => Promise<void>
  /** Writes one line, with its line break, to the node's log. Throws if that fails. */
  writeLog(line: string): void
  /** Notifies the parent process. */
  announce(message: ReadyMessage): void
  /** Writes a warning to standard error. `runProgram` supplies it. */
  readonly warn?: (text: string) => void
  /** Shows progress, replacing the previous report. Absent if standard error is not a terminal. */
  readonly report?: (text: string) => void
  /** Prompts without echo. Absent if standard input is not a terminal. */
  readonly askSecret?: (question: string) => Promise<string>
  /** Whether standard output is a terminal. */
  readonly interactive: boolean
  /** Aborts on SIGINT or SIGTERM. */
  readonly signal: AbortSignal
}

/** Resolves when `signal` aborts. */
export function aborted(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve()
  return new Promise((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }))
}

/** A colour or weight. */
type Style = Parameters<typeof styleText>[0]

/** Wraps a terminal so that no text can control it. Every command writes through this. */
export function escaping(terminal: Terminal): Terminal {
  const { report, askSecret } = terminal
  return {
    ...terminal,
    print(line, style) {
      const text = escapeLines(line)
      terminal.print(style !== undefined && terminal.interactive ? styleText(style, text) : text)
    },
    ...(report && { report: (text: string) => report(escapeControls(text)) }),
    ...(askSecret && { askSecret: (question: string) => askSecret(escapeControls(question)) }),
  }
}
