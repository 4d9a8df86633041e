import type { Preview, RecordRow } from '../../src/pages.ts'
import { Notice, number, Stats, Table, time } from '../../../monitor/browser/shared/parts.tsx'
import type { PageProps } from '../parts.tsx'
import { href } from '../../../monitor/browser/shared/route.ts'

export function Records({ query, data }: PageProps<'records'>) {
  const { topic, partition, before } = query
  return (
    <>
      <h1>
        <a href={href('topics')}>Topics</a> / <a href={href('partitions', { topic })}>{topic}</a> / Partition{' '}
        {partition}
      </h1>
      {data && (
        <>
          <Stats
            items={[
              ['Leader', `Broker ${data.leader}`],
              ['Log start offset', number(data.startOffset)],
              ['High watermark', number(data.endOffset)],
            ]}
          />
          <div class="toolbar">
            <a
              class="button"
              href={href('records', { ...query, before: before === undefined ? data.stableOffset : null })}
            >
              {before === undefined ? 'Pause' : 'Follow new records'}
            </a>
            {data.older !== null && (
              <a class="button" href={href('records', { ...query, before: data.older })}>
                Older records
              </a>
            )}
          </div>
          {data.stableOffset < data.endOffset && (
            <Notice severity="neutral">
              A transaction is open. The records from offset {data.stableOffset} on are shown when it has
              ended.
            </Notice>
          )}
          <Table
            label="Records"
            rows={data.rows}
            keyOf={({ offset }) => offset}
            empty={
              data.older === null
                ? 'There are no committed records.'
                : 'These offsets have no committed records.'
            }
            columns={[
              ['Offset', ({ offset }) => offset, 'number narrow'],
              ['Time, UTC', ({ timestamp }) => time(timestamp), 'muted narrow'],
              ['Key', ({ key }) => <Bytes preview={key} />, 'code wrap'],
              ['Value', ({ value }) => <Bytes preview={value} />, 'code wrap'],
              ['Headers', (row) => <Headers {...row} />, 'code wrap'],
            ]}
          />
        </>
      )}
    </>
  )
}

function Bytes({ preview }: { readonly preview: Preview | null }) {
  if (preview === null || preview.bytes === 0)
    return <i class="muted">{preview === null ? 'null' : 'empty'}</i>
  return (
    <>
      {preview.isHex && <i class="muted">hex </i>}
      <bdi>{preview.text}</bdi>
      {preview.isCut && <i class="muted"> … {number(preview.bytes)} bytes</i>}
    </>
  )
}

function Headers({ headers, headerCount }: Pick<RecordRow, 'headerCount' | 'headers'>) {
  return (
    <>
      {headers.map(({ key, value }, at) => (
        <div key={at}>
          <bdi class="muted">{key}</bdi>=<Bytes preview={value} />
        </div>
      ))}
      {headerCount > headers.length && <i class="muted">{number(headerCount - headers.length)} more</i>}
    </>
  )
}
