import type { Store } from '@quorate/store'
import { z } from 'zod'
import { settings } from './settings.ts'
import type { shop } from './shop.ts'

const outcome = z.enum(['paid', 'declined', 'undecided', 'refunded'])

/** A deployment lets a call to the provider finish. Aborted, the next holder would repeat it. */
const drainMs = 5_000

/** Calls the payment provider. A call may be repeated, so the order is its idempotency key. */
async function ask(
  action: 'charge' | 'refund',
  order: string,
  cents: number,
  signal: AbortSignal,
): Promise<z.output<typeof outcome>> {
  if (settings.PAYMENT_URL === undefined)
    return action === 'refund'
      ? 'refunded'
      : cents <= 10_000
        ? 'paid'
        : cents <= 100_000
          ? 'declined'
          : 'undecided'
  const response = await fetch(settings.PAYMENT_URL, {
    method: 'POST',
    body: JSON.stringify({ action, order, cents }),
    signal: AbortSignal.any([signal, AbortSignal.timeout(10_000)]),
  })
  if (!response.ok) throw new Error(`the payment provider responded with ${response.status}`)
  return outcome.parse(await response.text())
}

/** Charges each order, and cancels those that stay unpaid. After ten retries a consumer pauses, so an operator can decide. */
export async function runPayments(store: Store<typeof shop>): Promise<void> {
  await store.consume(
    'payments',
    { types: ['Ordered'] },
    async ({ data }, { execute, signal }) => {
      const result = await ask('charge', data.order, data.cents, signal)
      if (result === 'undecided') return
      const isPaid = await execute.settle({ ...data, isPaid: result === 'paid' })
      // The order has expired meanwhile. One that is delivered again, as after a seek, stays paid.
      if (result === 'paid' && !isPaid) await ask('refund', data.order, data.cents, signal)
    },
    { onFailure: 'pause', drainMs },
  )
  await store.consume(
    'expiry',
    { types: ['Ordered'] },
    ({ data }, { execute }) => execute.settle({ ...data, isPaid: false }),
    {
      dueAt: ({ timeMs }) => timeMs + settings.PAY_WITHIN_MS,
      onFailure: 'pause',
      drainMs,
    },
  )
}
