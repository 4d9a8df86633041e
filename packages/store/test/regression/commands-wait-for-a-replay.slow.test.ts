import { errorCode } from '@quorate/base'
import t from 'tap'
import { openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { clientSite, counted } from '../support/client-site.ts'

/** Opens a store with some methods of its log's follower replaced. */
function openWith(methodsOf: (follower: Any, log: Any) => object) {
  return (options: Any) => {
    const { log } = options
    const follow = log.follow.bind(log)
    log.follow = (follower: Any) => follow({ ...follower, ...methodsOf(follower, log) })
    return openStore(counted, options)
  }
}

/** The options of a node whose start waits for `gate` in one of its steps. */
const steps: Record<string, (gate: Promise<void>) => object> = {
  'replays its log': (gate) => ({ open: openWith(() => ({ ready: () => gate })) }),
  'loads its snapshot': (gate) => ({
    open: openWith(({ load }) => ({ load: (contents: unknown) => gate.then(() => load(contents)) })),
  }),
  'looks for a checkpoint': (gate) => ({ open: openWith(() => ({ resume: () => gate })) }),
  // The start waits only `commandTimeoutMs` for these.
  'applies the batches after its stored high watermark': (gate) => ({
    // One batch at a time.
    beforeRead: () => undefined,
    open: openWith((_, log) => {
      let stored: number | undefined
      let pause: Promise<void> | undefined = gate.then(() => (pause = undefined))
      queueMicrotask(() => (stored = log.raft.status().highWatermark))
      return { ready: () => (log.raft.status().appliedOffset >= stored! ? pause : undefined) }
    }),
  }),
}

for (const [step, optionsOf] of Object.entries(steps))
  t.test(`a sole voter holds no command while it ${step}`, async (t) => {
    const { clock, nodes, open, connect, stop, write } = clientSite(t)
    await clock.settle(open(1, { voters: [1] }))
    await write(1, 0, 5)
    await clock.settle(nodes[1].snapshot())
    await write(1, 5, 5)
    await stop(1)
    const gate = Promise.withResolvers<void>()
    const opened = open(1, { voters: [1], ...optionsOf(gate.promise) })
    const { execute } = connect(['n1']).client
    for (const id of [10, 11, 12])
      t.equal(await clock.settle(execute.put({ id, text: '' }).catch(errorCode)), 'STORE_NO_LEADER')
    gate.resolve()
    await clock.settle(opened)
    t.equal(await clock.settle(execute.count({})), 10)
  })
