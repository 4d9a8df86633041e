import { inspect } from 'node:util'

const iso =
  /^(\d{4})-(\d\d)-(\d\d)(?:[T ](\d\d):(\d\d)(?::(\d\d)(?:[.,](\d+))?)? ?(Z|UTC|GMT|[+-]\d\d(?::?\d\d)?)?)?$/i
/** As in HTTP, in mail, and from `String(new Date())`. */
const worded =
  /^(?:[a-z]{3},? )?(\d\d? [a-z]{3}|[a-z]{3} \d\d?) \d{4} \d\d:\d\d:\d\d (?:GMT|UTC|(?:GMT)?[+-]\d{4})(?: \(.*\))?$/i
/** Such as 20260304100000, which is no number since 1970. */
const compact = /^(19|20)(\d{10}|\d{12}|\d{15})(\.\d+)?$/
/** As milliseconds this is in 1973, and as seconds in the year 5138. */
const leastMilliseconds = 1e11

/**
 * Milliseconds since 1970 from the usual spellings: ISO 8601 and PostgreSQL's, where a time without a zone is UTC; RFC 2822;
 * and seconds, milliseconds, microseconds or nanoseconds since 1970. Fractions of a millisecond are dropped.
 *
 * @throws Error for anything else, such as `03/04/2026` or the 30th of February
 */
export function parseTime(given: unknown): number {
  const text =
    typeof given === 'string' || typeof given === 'number' || typeof given === 'bigint'
      ? String(given).trim()
      : ''
  // A shorter number could be a year or a date.
  const isNumber = /^\d{9,19}(\.\d+)?$/.test(text) && !compact.test(text)
  const timeMs = isNumber ? ofNumber(text) : ofText(text)
  if (Number.isNaN(timeMs))
    throw new Error(
      `${inspect(given, { depth: 0, maxStringLength: 60 })} is not a time; use ISO 8601, as in 2026-03-04T10:00:00Z`,
    )
  return timeMs
}

function ofNumber(text: string): number {
  const [whole = '', fraction = ''] = text.split('.')
  if (Number(whole) < leastMilliseconds) return Number(whole + fraction.padEnd(3, '0').slice(0, 3))
  return Number(whole.slice(0, whole.length - 3 * Math.floor((whole.length - 12) / 3)))
}

function ofText(text: string): number {
  const [, day] = worded.exec(text) ?? []
  if (day !== undefined)
    return new Date(`${day} ${/ \d{4} /.exec(text)?.[0]} UTC`).getUTCDate() === Number(/\d+/.exec(day)?.[0])
      ? Date.parse(text)
      : NaN
  const [, year, month, date, hour = '00', minute = '00', second = '00', fraction = '', zone = 'Z'] =
    iso.exec(text) ?? []
  const local = `${year}-${month}-${date}T${hour}:${minute}:${second}.${fraction.padEnd(3, '0').slice(0, 3)}`
  if (new Date(`${local}Z`).toJSON() !== `${local}Z`) return NaN
  return Date.parse(
    local + (/^[+-]/.test(zone) ? `${zone.slice(0, 3)}:${zone.length > 3 ? zone.slice(-2) : '00'}` : 'Z'),
  )
}
