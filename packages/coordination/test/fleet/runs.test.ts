import { silentLogger } from '@quorate/base'
import { manualClock, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { Runs } from '../../src/fleet/member/runs.ts'

t.test('a member does not start an assignment again that a restore has brought back', async (t) => {
  const clock = manualClock()
  const started: number[] = []
  const runs = new Runs({
    work: (_, { token }) => started.push(token),
    session: { id: 1, isValid: true, timeoutMs: 10_000, check() {} },
    clock,
    random: seededRandom(1),
    logger: silentLogger,
    report() {},
  })
  const reset = async (offset: number, ...tokens: number[]) => {
    const rows = tokens.map((token) => ({
      member: 'a',
      unit: 'x',
      session: 1,
      token,
      isRevoked: false,
      hasFailed: false,
    }))
    const assignments = new Map(rows.map((row) => [row.unit, row]))
    runs.apply({ offset, reset: true, member: undefined, assignments })
    await clock.advance(10)
  }
  runs.resume()
  await reset(10, 5)
  await reset(20)
  await reset(1_000, 5)
  t.same(started, [5])
  await reset(1_010, 1_000)
  t.same(started, [5, 1_000])
})
