// Virtual time.
import { manualClock, seededRandom } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import t from 'tap'
import { z } from 'zod'
import { command, openStore } from '../../../src/index.ts'
import { localOrdering } from '../../../src/backends/local/local-ordering.ts'

const ask = (answerDelayMs: number) =>
  command({}, { number: z.int() }, (_, { number }) => number, { answerDelayMs })

t.test(
  'commands that are not urgent share the proof that this node leads, and go with one that is',
  async (t) => {
    const clock = manualClock()
    const log = await openMemoryLog({ clock })
    const ordering = localOrdering({ log, clock })
    let confirmations = 0
    const confirm = ordering.confirm.bind(ordering)
    ordering.confirm = (options) => {
      confirmations += 1
      return confirm(options)
    }
    const definition = { renew: ask(100), read: ask(0) }
    await using store = await openStore(definition, { log: ordering, clock, random: seededRandom(1) })
    await clock.advance(0)
    confirmations = 0

    const answered: number[] = []
    const renew = (number: number): void => void store.execute.renew({ number }).then((n) => answered.push(n))
    renew(1)
    await clock.advance(60)
    renew(2)
    await clock.advance(39)
    t.same([answered, confirmations], [[], 0])
    await clock.advance(1)
    t.same([answered, confirmations], [[1, 2], 1])

    renew(3)
    await clock.advance(10)
    t.equal(await clock.settle(store.execute.read({ number: 4 })), 4)
    t.same([answered, confirmations], [[1, 2, 3], 2])
    await clock.advance(200)
    t.equal(confirmations, 2)
  },
)
