// With SEEDS=200 these are 100,000 operations.
import t from 'tap'
import { controller } from '../../src/index.ts'
import { runSequence } from './sequence.ts'

const seeds = Number(process.env['SEEDS'] ?? 40)
t.setTimeout(seeds * 30_000)

t.test(
  'random operations leave the image of a naive model, also with a crash after every batch',
  async (t) => {
    const counts = new Map<string, number>()
    for (let seed = 0; seed < seeds; seed += 1) {
      t.doesNotThrow(
        () => runSequence(seed, 500, (what) => counts.set(what, (counts.get(what) ?? 0) + 1)),
        `seed ${seed}`,
      )
    }
    // These are Kafka's operations, whose brokers have no `isCaughtUp`.
    t.equal(counts.get('emptyReplicas'), undefined)
    const recorded = Object.entries(controller).filter(
      ([name, part]) => 'id' in part && name !== 'emptyReplicas',
    )
    for (const what of ['operations', 'batches', ...recorded.map(([name]) => name)])
      t.ok((counts.get(what) ?? 0) >= 10, `${what}: ${counts.get(what)}`)
  },
)
