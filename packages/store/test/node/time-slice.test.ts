// Virtual time.
import { silentLogger, sleep, systemClock } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { migration } from '../../src/index.ts'
import { MemoryGuard } from '../../src/node/leader/memory-guard.ts'
import { RuleCheck } from '../../src/node/leader/rule-check.ts'
import { SchemaGuard } from '../../src/node/schema/schema-guard.ts'
import { storedMisfits } from '../../src/node/schema/stored-misfits.ts'
import { TypeWatch } from '../../src/node/schema/type-watch.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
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

t.test('the check of changed types yields after 20 ms', async (t) => {
  const { seen, rows, ...ports } = slowRows()
  const engineWith = (...regions: string[]): Any =>
    engineOf(holding('table', z.record(z.enum(regions), z.int())))
  const before = engineWith('eu')
  const recorded = before.schema.update(undefined, before.empty, true)
  const state = { offset: 1, images: [rows({ id: 0, v: { eu: 1, us: 2 } })] }
  const watch = new TypeWatch({
    ...ports,
    engine: engineWith('eu', 'us'),
    replica: { folded: { state } },
  } as Any)
  watch.update({ number: 1, signal, executor: { recorded, otherWriters: 0, note() {} } } as Any)
  await idle()
  t.strictSame(seen, inSlices)
})

t.test("the leader's check of new rules yields after 20 ms", async (t) => {
  const { seen, rows, ...ports } = slowRows()
  const engine = { schema: { ruleViolations: () => rows(), contradictions: () => [] } }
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

t.test('the check of stored events yields after 20 ms', async (t) => {
  const { seen, rows, clock } = slowRows()
  const history = { isOn: true, export: async () => ({ events: () => [[{ offset: 1 }]] }) }
  const source: Any = { clock, history, replica: { history: { start: 0 } } }
  const check: Any = { typeIds: new Set(['1']), check: () => rows() }
  await Array.fromAsync(storedMisfits(source, check, { after: 0, until: 1 }, signal))
  t.strictSame(seen, inSlices)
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
