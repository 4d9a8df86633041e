import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { checkPrograms, type OrderedBreak } from './breaks.ts'

const renaming = (code: string, from: string): OrderedBreak => ({
  code,
  test: 'guide',
  step: [{ file: 'guide', from, to: 'current' }],
})
const breaks = [renaming('FIRST_GONE', 'first'), renaming('SECOND_GONE', 'second')]

/** Checks a guide with a product that refuses the words of `refusals`, and stops at the first. */
async function check(root: string, listed: readonly OrderedBreak[], refusals: Record<string, string>) {
  return checkPrograms(root, ['guide'], listed, async () => {
    const words = readFileSync(join(root, 'guide'), 'utf8').split(' ')
    const output = words.map((word) => refusals[word]).find(Boolean)
    return { passed: output === undefined, output: output ?? '' }
  })
}

t.test('each break is met alone, and the files are restored', async (t) => {
  const root = t.testdir({ guide: 'first second third' })
  t.same(await check(root, breaks, { first: 'FIRST_GONE', second: 'SECOND_GONE' }), [])
  t.equal(readFileSync(join(root, 'guide'), 'utf8'), 'first second third')
})

t.test('a break that is not listed, has another code or does not happen is a failure', async (t) => {
  const root = t.testdir({ guide: 'first second third' })
  t.same(await check(root, [], { third: 'THIRD_GONE' }), ['programs fail after every step:\nTHIRD_GONE'])
  t.same(await check(root, breaks, { first: 'TypeError' }), [
    'guide fails without FIRST_GONE:\nTypeError',
    'guide passes without the step for SECOND_GONE',
  ])
})

t.test('a step whose text is missing is an error', async (t) => {
  const root = t.testdir({ guide: 'first' })
  await t.rejects(check(root, breaks, {}), /guide lacks the text of an upgrade step: second/)
  t.equal(readFileSync(join(root, 'guide'), 'utf8'), 'first')
})
