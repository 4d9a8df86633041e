import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { inForm } from '../../src/registers/machine-form.ts'

t.test('an apply has no long wait in a run whose leader must stay', async (t) => {
  const longestMs = (mustKeepLeader: boolean) => {
    const form = { snapshot: 'array', applyMs: 10, pieceMs: 1, random: seededRandom(1) } as const
    const { applyDelayMs } = inForm({} as never, form, { monitor: { mustKeepLeader } } as never)
    return Math.max(...Array.from({ length: 1_000 }, applyDelayMs!))
  }
  t.ok(longestMs(false) > 500)
  t.ok(longestMs(true) <= 10)
})
