// Virtual time.
import { silentLogger, sleep, systemClock } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { migration } from '../../src/index.ts'
import { MemoryGuard } from '../../src/node/leader/memory-guard.ts'
import { RuleCheck } from '../../src/node/leader/rule-check.ts'
import { SchemaGuard } from '../../src/node/schema/schema-guard.ts'
import { firstMisfit } from '../../src/node/schema/stored-misfits.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { deploy, holding, open } from '../support/packed.ts'
import { inMemory } from '../support/versions.ts'

const rowCount = 100
const { signal } = new AbortController()

/** Each row costs 5 ms on its clock. `seen.mostInTurn` is the most rows between two timers. */
function slowRows() {
  const seen = { rows: 0, mostInTurn: 0 }
  let inTurn = 0
  const clock = {
    ...systemClock,
    now: () => systemClock.now() + 5 * seen.rows,
    setTimer: (ms: number, callback: () => void) =>
      systemClock.setTimer(ms, () => {
        inTurn = 0
        callback()
      }),
  }
  function spend(): void {
    seen.rows += 1
    seen.mostInTurn = Math.max(seen.mostInTurn, ++inTurn)
  }
  function* rows(row?: unknown) {
    for (let n = 0; n < rowCount; n++) yield (spend(), row)
  }
  return { clock, seen, spend, rows, logger: silentLogger }
}

const inSlices = { rows: rowCount, mostInTurn: 4 }
const idle = () => sleep(systemClock, 1_000)

t.test("the leader's check of new rules yields after 20 ms", async (t) => {
  const { seen, rows, ...ports } = slowRows()
  const engine = { schema: { ruleViolations: () => rows() } }
  const check = new RuleCheck({ ...ports, engine, latest: () => ({}) } as Any)
  check.start()
  await idle()
  t.strictSame([seen, check.hasPassed], [inSlices, true])
})

t.test("a node's check at its start yields after 20 ms, unless it must finish at once", async (t) => {
  const guardOf = () => {
    const { seen, rows, ...ports } = slowRows()
    const engine = { schema: { assertCompatible() {}, verify: () => rows() } }
    const folded = (): Any => ({ state: { offset: 1 }, memberSchemas: new Map() })
    return { seen, guard: new SchemaGuard({ ...ports, engine } as Any, folded) }
  }
  t.equal(guardOf().guard.verifyIfShort(), false)
  const stepped = guardOf()
  await stepped.guard.verifyInSteps()
  t.strictSame(stepped.seen, inSlices)
  const whole = guardOf()
  whole.guard.verify()
  t.equal(whole.seen.rows, rowCount)
})

t.test('the check of stored rows and events yields after 20 ms, and reports its progress', async (t) => {
  for (const isInRows of [true, false]) {
    const { seen, rows, clock } = slowRows()
    const reports: string[] = []
    const logger = { info: (_: unknown, text: string) => reports.push(text) }
    const history = { isOn: true, export: async () => ({ events: () => [[{ offset: 1 }]] }) }
    const replica = { history: { start: 0 }, folded: { state: { offset: 9 } } }
    const check: Any = {
      records: [{ shape: { kind: 'event' }, slot: { ids: [1] } }],
      inState: () => (isInRows ? rows() : []),
      inRecords: () => (isInRows ? [] : rows()),
    }
    await firstMisfit({ clock, logger, history, replica } as Any, check, signal)
    t.strictSame(seen, inSlices)
    t.match(reports, [isInRows ? /4 so far, in the rows/ : /4 so far, at offset 0 of 9/])
  }
})

t.test("the leader's estimate of its memory yields after 20 ms", async (t) => {
  const { seen, rows, ...ports } = slowRows()
  const engine = { heapPart: (state: Any) => state, growth: () => rows(10) }
  const guard = new MemoryGuard({ ...ports, engine, limit: () => 10 * rowCount } as Any, {} as Any)
  await idle()
  t.strictSame([seen, guard.trouble?.code], [inSlices, 'STORE_MEMORY_LOW'])
})

t.test("a migration's conversion yields after 20 ms", async (t) => {
  const { seen, spend, clock } = slowRows()
  const place = inMemory()
  await deploy(holding('table', z.int()), place, ...Array.from({ length: rowCount }, (_, n) => n))
  const up = ({ id, v }: Any) => (spend(), { id, v: `${v}` })
  const migrations = [migration({ id: z.int(), v: z.int() }, up)]
  await using store = await open(holding('table', z.string(), { migrations }), place, { clock })
  t.equal(store.image.r.get(7).v, '7')
  t.equal(seen.rows, rowCount)
  t.ok(seen.mostInTurn <= 8, `${seen.mostInTurn} rows: the opening and the leader each take a slice`)
})
