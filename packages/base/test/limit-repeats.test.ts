import t from 'tap'
import { limitRepeats } from '../src/limit-repeats.ts'
import { manualClock } from '../src/testing/index.ts'

t.test('what is repeated is written once a minute, with the number of lines between', async (t) => {
  const clock = manualClock()
  const lines: (readonly [string, object])[] = []
  const write = (fields: object, message: string): void => void lines.push([message, fields])
  const logger = limitRepeats({ debug: write, info: write, warn: write, error: write }, clock)
  const garbage = { err: Object.assign(new Error('not the protocol'), { code: 'TRANSPORT_PROTOCOL' }) }
  const tooLarge = { err: Object.assign(new Error('too large'), { code: 'TRANSPORT_FRAME_TOO_LARGE' }) }

  for (let count = 0; count < 100; count++) logger.warn(garbage, 'closed')
  logger.warn(tooLarge, 'closed')
  t.strictSame(lines.splice(0), [
    ['closed', garbage],
    ['closed', tooLarge],
  ])
  await clock.advance(60_000)
  logger.warn(garbage, 'closed')
  logger.warn(tooLarge, 'closed')
  t.strictSame(lines.splice(0), [
    ['closed', { ...garbage, repeated: 99 }],
    ['closed', tooLarge],
  ])
  logger.debug({}, 'connected')
  logger.debug({}, 'connected')
  t.equal(lines.length, 2, 'whoever debugs wants every line')
})

function limitedLines() {
  const clock = manualClock()
  const lines: object[] = []
  const write = (fields: object): void => void lines.push(fields)
  return {
    clock,
    lines,
    logger: limitRepeats({ debug: write, info: write, warn: write, error: write }, clock),
  }
}

t.test('the failures of a command are limited by its name and the kind of error', async (t) => {
  const { clock, lines, logger } = limitedLines()
  const kinds = [
    { command: 'pay', err: new Error('expected') },
    { command: 'refund', err: new Error('expected') },
    { command: 'pay', err: new TypeError('a bug') },
  ]
  for (let n = 0; n < 10; n++) for (const kind of kinds) logger.warn(kind, 'failed')
  t.strictSame(lines.splice(0), kinds)
  await clock.advance(60_000)
  logger.warn(kinds[0]!, 'failed')
  t.strictSame(lines, [{ ...kinds[0], repeated: 9 }])
})

t.test('only the last 1,000 kinds of lines are remembered', async (t) => {
  const { lines, logger } = limitedLines()
  for (let n = 0; n <= 1_000; n++) logger.warn({ n }, `message ${n}`)
  for (const n of [1_000, 1, 0]) logger.warn({ n }, `message ${n}`)
  t.strictSame(lines.slice(1_001), [{ n: 0 }])
})
