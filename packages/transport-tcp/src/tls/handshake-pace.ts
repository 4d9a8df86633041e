/**
 * A TLS handshake takes milliseconds of CPU. If hundreds began in one turn of the event loop, they would all advance together, all time out
 * together, and be repeated. The pace is that of the thread, so all transports share it. A handshake that hangs delays no other.
 */
import { afterOthers } from '@quorate/base/internal'

const perTurn = 4
const waiting: (() => void)[] = []
let begun = 0

/** Resolves when an outgoing handshake may begin: at once, unless this turn has begun several. */
export function handshakeMayBegin(): Promise<void> {
  if (begun === 0) void afterOthers().then(nextTurn)
  if (begun === perTurn) return new Promise((resolve) => void waiting.push(resolve))
  begun += 1
  return Promise.resolve()
}

function nextTurn(): void {
  const next = waiting.splice(0, perTurn)
  begun = next.length
  if (begun > 0) void afterOthers().then(nextTurn)
  for (const begin of next) begin()
}
