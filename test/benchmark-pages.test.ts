import t from 'tap'
import { resultsPage } from '../benchmarks/report/results-page.ts'
import { type Row, verdict } from '../benchmarks/table.ts'

const appends = { row: 'append', value: 3_000, unit: 'appends/s' }
const opening = { row: 'open', value: 114, unit: 'ms', peer: 'limit', peerValue: 300, target: 1 }
const results = (...rows: Row[]) => ({ name: 'log', command: 'pnpm bench log', rows: rows.map(verdict) })

t.test('a page gets every value, measured peers and no verdicts, and keeps its text', async (t) => {
  const page = resultsPage(
    'Method.\n\n<!-- log -->\n\nold results\n\n<!-- end -->\n\nNotes.\n',
    results(
      { ...appends, peer: 'goal', peerValue: 5_000, target: 1 },
      { ...appends, peer: 'level', peerValue: 4_000, target: 0.9 },
      opening,
    ),
  )
  t.same(page.split('\n').filter(Boolean), [
    'Method.',
    '<!-- log -->',
    '    pnpm bench log',
    "| Row | Value | Unit | Peer | Peer's value | Ratio |",
    '| - | - | - | - | - | - |',
    '| append | 3,000 | appends/s | level | 4,000 | 0.75 |',
    '| open | 114 | ms |  |  |  |',
    '![Ratios of the log benchmark](../plots/log.svg)',
    '<!-- end -->',
    'Notes.',
  ])
})

t.test('a new page without a measured peer has no peer columns and no plot', async (t) => {
  t.same(resultsPage(undefined, results(opening)).split('\n').filter(Boolean), [
    '# Benchmark log',
    '<!-- log -->',
    '    pnpm bench log',
    '| Row | Value | Unit |',
    '| - | - | - |',
    '| open | 114 | ms |',
    '<!-- end -->',
  ])
})

t.test("a group's table names its release, and leaves the other groups alone", async (t) => {
  const page = resultsPage('<!-- reads -->\nkept\n<!-- end -->\n<!-- writes -->\nold\n<!-- end -->\n', {
    ...results({ ...appends, peer: 'level', peerValue: 4_000 }),
    release: '0.10',
    group: 'writes',
  })
  t.match(page, /kept[^]*<!-- writes -->[^]*Measured for release 0\.10\.[^]*\| append /)
  t.notMatch(page, /old|plots/)
})

t.test('a page without markers is refused', async (t) => {
  t.throws(() => resultsPage('# Log\n', results(opening)), /needs the markers/)
})
