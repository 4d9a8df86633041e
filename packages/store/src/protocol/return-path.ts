import { afterOthers } from '@quorate/base/internal'
import { type ResponseGate, responseGateOf } from '@quorate/transport/internal'
import type { RequestContext } from '@quorate/transport'
import type { Asker } from './asker.ts'
import { messageType } from './messages/message-type.ts'

/** The connection on which one request gets its response. */
export interface ReturnPath {
  readonly gate: ResponseGate
  /** Its signal is expensive to create, so only a request that waits may read it. */
  readonly context: Pick<RequestContext, 'signal'>
}

/** Handles a message of another node or a client. @param takesNumbers - its sender can ask for a pending reply by number */
export type MessageHandler = (
  message: Uint8Array,
  asker?: Asker,
  path?: ReturnPath,
  takesNumbers?: boolean,
) => Promise<Uint8Array>

/** Keeps a request for the leader behind the results that wait for room. Its client would take them for lost, and get each twice. */
export function behindResults(handler: MessageHandler): MessageHandler {
  return (message, asker, path, takesNumbers) =>
    message[0] === messageType.leader && path?.gate.holdsResults === true
      ? path.gate
          .wait(afterOthers, path.context.signal, true)
          .then(() => handler(message, asker, path, takesNumbers))
      : handler(message, asker, path, takesNumbers)
}

/** Undefined if the transport does not tell when it has room. */
export function returnPathOf(context: RequestContext): ReturnPath | undefined {
  const gate = responseGateOf(context.peer)
  return gate && { gate, context }
}
