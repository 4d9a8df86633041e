import t from 'tap'
import { type HistoryMark, markOf } from '../../src/protocol/history/batch-history.ts'
import { erasureMark, withMark } from '../../src/protocol/history/history-state.ts'
import { type Marked, withPurgeMark } from '../../src/protocol/history/purge-state.ts'

const mark = (kind: HistoryMark['kind'], offset = 0, text = ''): HistoryMark => ({
  kind,
  offset,
  bytes: Buffer.from(text),
})

function describe({ history, purge }: Marked): string {
  const { current, next, recent } = history?.generations ?? {}
  const { ready } = purge ?? {}
  return [
    history ? `${history.phase} current=${current?.position}` : 'no history',
    next && `next=${next.position} copied=${next.copied}/${next.offset}${next.plan && ` plan=${next.plan}`}`,
    recent ? `recent=${recent}` : '',
    history?.erasure && `unpurged=${history.erasure.unpurgedSinceMs}`,
    purge && `purges=${purge.count}`,
    purge?.next && `waiting=${purge.next.position}`,
    ready && `ready=${ready.position} keptFrom=${ready.keptFrom} done=[${ready.done.join()}]`,
  ]
    .filter(Boolean)
    .join(' ')
}

/** Each mark is in the batch at the position of its line, counted from 1, and at that many seconds. */
function transcript(name: string, lines: readonly (readonly [HistoryMark, string])[]): void {
  t.test(name, async (t) => {
    let state: Marked = { history: undefined, purge: undefined }
    for (const [index, [mark, expected]] of lines.entries()) {
      const [position, now] = [index + 1, 1_000 * (index + 1)]
      const batch = { mark, tags: new Uint8Array(), metadata: [], receipts: [] }
      const history = withMark(state.history, batch, { id: 100 + position, position, now })
      state = withPurgeMark({ ...state, history }, mark, position, now)
      t.equal(describe(state), expected, `${position}: ${mark.kind}`)
    }
  })
}

const switchedOn = [
  [markOf('begin'), 'importing current=1'],
  [markOf('end'), 'complete current=1'],
] as const

transcript('a purge waits for a copy of the history, and then for each member', [
  ...switchedOn,
  [erasureMark(10, 4), 'complete current=1 unpurged=3000'],
  [mark('purge', 10), 'complete current=1 unpurged=3000 purges=1 waiting=4'],
  [mark('rewrite', 10), 'complete current=1 next=5 copied=0/10 unpurged=3000 purges=1 waiting=4'],
  [mark('import', 7), 'complete current=1 next=5 copied=7/10 unpurged=3000 purges=1 waiting=4'],
  [mark('switch'), 'complete current=5 unpurged=0 purges=1 ready=4 keptFrom=5 done=[]'],
  [mark('purged', 4, 'a'), 'complete current=5 unpurged=0 purges=1 ready=4 keptFrom=5 done=[a]'],
  [mark('purged', 4, 'a'), 'complete current=5 unpurged=0 purges=1 ready=4 keptFrom=5 done=[a]'],
  [mark('purged', 3, 'b'), 'complete current=5 unpurged=0 purges=1 ready=4 keptFrom=5 done=[a]'],
])

transcript('a rewrite that began before a purge does not serve it, and a later erasure waits for the next', [
  ...switchedOn,
  [mark('rewrite', 5, 'v2'), 'complete current=1 next=3 copied=0/5 plan=v2 recent=1'],
  [mark('purge', 6), 'complete current=1 next=3 copied=0/5 plan=v2 recent=1 purges=1 waiting=4'],
  [mark('switch'), 'complete current=3 recent=1 purges=1 waiting=4'],
  [erasureMark(8, 2), 'complete current=3 recent=1 unpurged=6000 purges=1 waiting=4'],
  [mark('rewrite', 8), 'complete current=3 next=7 copied=0/8 recent=1 unpurged=6000 purges=1 waiting=4'],
  [mark('switch'), 'complete current=7 recent=1 unpurged=6000 purges=1 ready=4 keptFrom=7 done=[]'],
])

transcript('a rewrite replaces an open one, and only changes of tags count as recent', [
  ...switchedOn,
  [mark('rewrite', 5, 'v2'), 'complete current=1 next=3 copied=0/5 plan=v2 recent=1'],
  [mark('import', 2), 'complete current=1 next=3 copied=2/5 plan=v2 recent=1'],
  [mark('rewrite', 6), 'complete current=1 next=5 copied=0/6 recent=1'],
  [mark('rewrite', 6, 'v3'), 'complete current=1 next=6 copied=0/6 plan=v3 recent=2'],
  [mark('switch'), 'complete current=6 recent=2'],
  [mark('switch'), 'complete current=6 recent=2'],
])

transcript('shedding is a purge that is not counted, and covers no erasure', [
  ...switchedOn,
  [erasureMark(10, 4), 'complete current=1 unpurged=3000'],
  [mark('shed', 10), 'complete current=1 unpurged=3000 purges=0 waiting=4'],
  [mark('rewrite', 10), 'complete current=1 next=5 copied=0/10 unpurged=3000 purges=0 waiting=4'],
  [mark('switch'), 'complete current=5 unpurged=3000 purges=0 ready=4 keptFrom=5 done=[]'],
])

transcript('without a history, a purge is ready at once', [
  [mark('purge', 3), 'no history purges=1 ready=1 keptFrom=0 done=[]'],
  [mark('purged', 1, 'a'), 'no history purges=1 ready=1 keptFrom=0 done=[a]'],
  [mark('purge', 4), 'no history purges=2 ready=3 keptFrom=0 done=[]'],
])
