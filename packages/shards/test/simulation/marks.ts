import type { SeededRandom } from '@quorate/base/testing'
import { drawText } from '@quorate/testkit'

/** With tables, a mark follows six digits in its row's key, which may have 1,024 bytes. */
const maxMarkBytes = 1_018
/** Most marks are short, because a seed's small limits must hold several, and each read returns all. */
const shortBytes = 6

/** Draws text that ends with `serial`. A mark that is cut short is therefore no valid one. */
export function drawMark(random: SeededRandom, serial: number, longShare = 0.04): string {
  const name = `m${serial}`
  return drawText(random, random.chance(longShare) ? maxMarkBytes - name.length : shortBytes) + name
}

/** Stands for a mark in a trace, whose lines must stay short and printable. */
export function nameOf(mark: string): string {
  return mark.slice(mark.lastIndexOf('m'))
}
