import { errorCode } from '@quorate/base'

/** A call of an operation of a process. */
interface Request {
  readonly number: number
  readonly operation: string
  readonly argument: unknown
}

/** Its result, or the code and message of its error. */
export interface Response {
  readonly number: number
  readonly result?: unknown
  readonly error?: { readonly code: string | undefined; readonly message: string }
}

/** What a process can be asked to do. */
export type AnyOperations = Readonly<Record<string, (argument: never) => Promise<unknown>>>

/** Responds to each {@link Request} of the campaign with a {@link Response}. */
export function serve(operations: AnyOperations): void {
  process.on('message', ({ number, operation, argument }: Request) => {
    const send = (response: Omit<Response, 'number'>): unknown => process.send?.({ number, ...response })
    operations[operation]!(argument as never).then(
      (result) => send({ result }),
      (error: unknown) => send({ error: { code: errorCode(error), message: String(error) } }),
    )
  })
  process.send?.('open')
}
