import type { ClusterPage } from '../src/pages.ts'

interface ChartProps {
  readonly title: string
  readonly lag: ClusterPage['lag']
  readonly measure: 'ms' | 'offsets'
}

const [left, right, top, bottom] = [48, 540, 10, 128]
const compact = new Intl.NumberFormat('en', { notation: 'compact' })

/** One line for each node. A line has gaps where the lag is unknown. */
export function LagChart({ title, lag: { seconds, series }, measure }: ChartProps) {
  const unit = measure === 'ms' ? 1_000 : 1
  const peak = Math.max(0, ...series.flatMap((one) => one[measure].map((value) => (value ?? 0) / unit)))
  const ceiling = roundUp(peak)
  const y = (value: number) => bottom - (value / ceiling) * (bottom - top)
  const path = (values: readonly (number | null)[]) =>
    values
      .map((value, at) => {
        if (value === null) return ''
        const point = `${(right - ((values.length - 1 - at) / (seconds - 1)) * (right - left)).toFixed(1)} ${y(value / unit).toFixed(1)}`
        return (values[at - 1] ?? null) === null ? `M${point}h0` : `L${point}`
      })
      .join('')
  return (
    <figure class="card chart">
      <figcaption>{title}</figcaption>
      <svg
        viewBox="0 0 548 150"
        role="img"
        aria-label={`${title}: at most ${compact.format(peak)} in the last ${seconds} seconds`}
      >
        {[0, ceiling / 2, ceiling].map((value) => (
          <g key={value}>
            <line x1={left} x2={right} y1={y(value)} y2={y(value)} />
            <text x={left - 8} y={y(value) + 4} text-anchor="end">
              {compact.format(value)}
            </text>
          </g>
        ))}
        <text x={left} y={146}>
          {seconds / 60} min ago
        </text>
        <text x={right} y={146} text-anchor="end">
          now
        </text>
        {series.map((one, at) => (
          <path key={one.id} class={`series-${at}`} d={path(one[measure])} />
        ))}
      </svg>
      <ul class="legend">
        {series.map(({ id }, at) => (
          <li key={id} class={`series-${at}`}>
            <span>Node {id}</span>
          </li>
        ))}
      </ul>
    </figure>
  )
}

/** The next of 2, 4, 10, 20, 40 and so on, so that its half is a whole number. */
function roundUp(value: number): number {
  const magnitude = 10 ** Math.floor(Math.log10(Math.max(1, value)))
  return [2, 4, 10].find((step) => step * magnitude >= value)! * magnitude
}
