import type { DiffRow, LogRow } from '../../src/pages.ts'
import { Badge, Input, Notice, number, Pager, Table, time } from '../../../monitor/browser/shared/parts.tsx'
import type { PageProps } from '../parts.tsx'
import { href } from '../../../monitor/browser/shared/route.ts'

const tones = { added: 'good', changed: 'warning', removed: 'critical' } as const

export function Log({ query: { until }, data }: PageProps<'log'>) {
  if (data === undefined) return <h1>Metadata log</h1>
  const { start, end, rows } = data
  const [from, to] = [(rows.at(-1)?.offset ?? start + 1) - 1, rows[0]?.offset ?? start]
  return (
    <>
      <h1>
        Metadata log <small>{start < end && `offsets ${start + 1} to ${end} are retained`}</small>
      </h1>
      <div class="toolbar">
        <a class="button" href={href('log', { until: until === undefined ? end : null })}>
          {until === undefined ? 'Pause' : 'Follow new records'}
        </a>
        {from > start && (
          <a class="button" href={href('log', { until: from })}>
            Older records
          </a>
        )}
        <a class="button" href={href('diff', { from, to })}>
          Compare images
        </a>
      </div>
      <Table
        label="Metadata records"
        rows={rows}
        keyOf={({ offset }) => offset}
        empty="The log retains no records up to this offset."
        columns={[
          [
            'Offset',
            ({ offset }) => (
              <a href={href('diff', { from: offset - 1, to: offset })} title="Show what this record changed">
                {offset}
              </a>
            ),
            'number narrow',
          ],
          ['Time, UTC', ({ timeMs }) => time(timeMs), 'muted narrow'],
          ['Record', ({ type }) => <b>{type}</b>, 'narrow'],
          ['Fields', ({ fields }) => <Fields fields={fields} />, 'code wrap'],
        ]}
      />
    </>
  )
}

export function Diff({ query, data }: PageProps<'diff'>) {
  const { from, to } = query
  return (
    <>
      <h1>
        <a href={href('log')}>Metadata log</a> / Compare images{' '}
        <small>{data && `offsets ${data.start} to ${data.end} can be compared`}</small>
      </h1>
      <form class="toolbar" onSubmit={compare}>
        <label>
          From offset <Input name="from" type="number" min={0} required wanted={from} />
        </label>
        <label>
          To offset <Input name="to" type="number" min={0} required wanted={to} />
        </label>
        <button type="submit">Compare</button>
        {data?.result && <span class="muted">Changed rows: {number(data.result.total)}</span>}
      </form>
      {data?.isPending && <Notice severity="neutral">Rebuilding the images from the log…</Notice>}
      {data?.result && (
        <>
          <Table
            label="Changed rows"
            rows={data.result.rows}
            keyOf={({ table, key }) => `${table} ${key}`}
            empty="The two images are equal."
            columns={[
              ['Change', ({ change }) => <Badge tone={tones[change]}>{change}</Badge>, 'narrow'],
              ['Table', ({ table }) => table, 'narrow'],
              ['Key', ({ key }) => <b>{key}</b>, 'wrap key'],
              ['Fields', (row) => <Changes fields={row.fields} change={row.change} />, 'code wrap'],
            ]}
          />
          <Pager
            name="diff"
            query={query}
            listing={data.result}
            partial="Only the first 1,000 rows are listed. Compare closer offsets to see others."
          />
        </>
      )}
    </>
  )
}

function compare(event: SubmitEvent): void {
  event.preventDefault()
  const values = new FormData(event.currentTarget as HTMLFormElement)
  location.hash = href('diff', { from: Number(values.get('from')), to: Number(values.get('to')) })
}

function Fields({ fields }: Pick<LogRow, 'fields'>) {
  return (
    <div class="fields">
      {fields.map(([name, text]) => (
        <span key={name}>
          <span class="muted">{name}=</span>
          <bdi>{text}</bdi>
        </span>
      ))}
    </div>
  )
}

function Changes({ change, fields }: Pick<DiffRow, 'change' | 'fields'>) {
  if (change !== 'changed')
    return <Fields fields={fields.map(({ name, before, after }) => [name, after ?? before ?? ''])} />
  return (
    <div class="fields">
      {fields.map(({ name, before, after }) => (
        <span key={name}>
          <span class="muted">{name}=</span>
          <del>{before}</del> → <ins>{after}</ins>
        </span>
      ))}
    </div>
  )
}
