import { init } from 'echarts'
import type { Verdict } from '../table.ts'

/** An SVG bar chart of each row's ratio to its peer. */
export function plot(title: string, rows: readonly Verdict[]): string {
  const shown = rows.filter(({ ratio }) => Number.isFinite(ratio) && ratio > 0).toReversed()
  const chart = init(null, null, { renderer: 'svg', ssr: true, width: 960, height: 90 + 24 * shown.length })
  const label = ({ row, peer, promise }: Verdict): string =>
    `${row} / ${peer}${promise === 'at most' ? ' (lower is better)' : ''}`
  chart.setOption({
    animation: false,
    backgroundColor: '#fff',
    title: { text: `${title}: ratio to the peer`, textStyle: { fontSize: 14 } },
    grid: { left: 600, right: 50, top: 50, bottom: 30 },
    // Bars are logarithms, so that they start at a ratio of 1 and extend to either side.
    xAxis: {
      type: 'value',
      axisLabel: { formatter: (value: number) => String(Number((2 ** value).toPrecision(2))) },
      minInterval: 1,
    },
    yAxis: {
      type: 'category',
      data: shown.map(label),
      axisLabel: { fontSize: 11, width: 580, overflow: 'truncate' },
    },
    series: {
      type: 'bar',
      data: shown.map(({ ratio }) => ({
        value: Math.log2(ratio),
        itemStyle: { color: '#2b6cb0' },
        label: { show: true, position: 'right', formatter: String(ratio) },
      })),
    },
  })
  const svg = chart.renderToSVGString()
  chart.dispose()
  return svg
}
