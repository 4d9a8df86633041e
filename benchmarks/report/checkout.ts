import { pathToFileURL } from 'node:url'
import { join, resolve } from 'node:path'

/** The checkout that this file is in. */
export const thisCheckout = join(import.meta.dirname, '..', '..')

/** The arguments with which Node.js runs a benchmark's script on the packages of another installed checkout. */
export function onCheckout(checkout: string): string[] {
  const hook = pathToFileURL(join(import.meta.dirname, 'checkout-hook.ts'))
  hook.searchParams.set('checkout', resolve(checkout))
  return ['--import', hook.href]
}
