/** The child's half of a `Process`. */
import { readFileSync } from 'node:fs'
import { errorCode } from '@quorate/base'

/** A call of an operation of a process. */
interface Request {
  readonly number: number
  readonly operation: string
  readonly argument: unknown
}

/** The result of a call, or its error. */
export interface Response {
  readonly number: number
  readonly result?: unknown
  readonly error?: {
    readonly code: string | undefined
    readonly message: string
    readonly stack?: string | undefined
  }
}

/** An error that belongs to no call. */
export interface Failure {
  readonly failure: string
}

/** What a process can be asked to do. */
export type AnyOperations = Readonly<Record<string, (argument: never) => Promise<unknown>>>

/** The task that the parent gave this process. */
export function readTask(): unknown {
  return JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8'))
}

/** Tells the parent that this process is open, and responds to its calls. The process ends when its parent does. */
export function serve(operations: AnyOperations): void {
  process.on('message', ({ number, operation, argument }: Request) => {
    const send = (response: Omit<Response, 'number'>): unknown => process.send?.({ number, ...response })
    operations[operation]!(argument as never).then(
      (result) => send({ result }),
      (error: unknown) => {
        const stack = error instanceof Error ? error.stack : undefined
        send({ error: { code: errorCode(error), message: String(error), stack } })
      },
    )
  })
  process.once('disconnect', () => process.exit(1))
  process.send?.('open')
}

/** Adds `error` to the parent's `failures`. Resolves when the message is sent, so that the process may then exit. */
export function reportFailure(error: Error): Promise<void> {
  const message: Failure = { failure: error.stack ?? String(error) }
  return new Promise((resolve) => process.send?.(message, () => resolve()))
}
