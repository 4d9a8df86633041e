import { Actions, type PageProps, Plain } from '../parts.tsx'
import { number, Pager, Search, Table } from '../shared/parts.tsx'
import { href } from '../shared/route.ts'

export function Tables({ data }: PageProps<'tables'>) {
  return (
    <>
      <h1>Tables</h1>
      {data && (
        <Table
          label="Tables"
          rows={data.tables}
          keyOf={({ name, projection }) => JSON.stringify([projection, name])}
          empty="The store has no tables, and no projection runs on this node."
          columns={[
            [
              'Table',
              ({ name, projection }) => <a href={href('rows', { table: name, projection })}>{name}</a>,
              'wrap',
            ],
            ['Projection', ({ projection }) => <Plain text={projection ?? '–'} />, 'wrap'],
            ['Key', ({ key }) => key.join(', ') || '–', 'code wrap'],
            [
              'Indexes',
              ({ indexes }) => indexes.map((fields) => fields.join(', ')).join('; ') || '–',
              'code wrap',
            ],
            ['Storage', ({ storage }) => storage],
            ['Rows', ({ rows }) => number(rows), 'number'],
          ]}
        />
      )}
    </>
  )
}

export function Rows({ query, data }: PageProps<'rows'>) {
  const { table, projection } = query
  return (
    <>
      <h1>
        <a href={href('tables')}>Tables</a> / <Plain text={table} />
        <small>
          {projection !== undefined && <Plain text={`projection ${projection} · `} />}
          {data && `offset ${data.offset}`}
        </small>
      </h1>
      <div class="toolbar">
        <Search name="rows" query={query} label="First field of the key" />
      </div>
      {data && (
        <>
          <Table<{ readonly cells: readonly string[]; readonly at: number }>
            label="Rows"
            rows={data.rows.map((cells, at) => ({ cells, at }))}
            keyOf={({ at }) => at}
            empty={
              query['search'] === undefined
                ? 'No rows.'
                : 'No key has this first field. The search needs the whole field, and its case.'
            }
            columns={data.fields.map((field, index) => [
              field,
              ({ cells }) => <Plain text={cells[index]} />,
              'code wrap',
            ])}
          />
          <Pager
            name="rows"
            query={query}
            listing={data}
            partial="This table has custom rows, which cannot be paged."
          />
          <Actions actions={data.actions} />
        </>
      )}
    </>
  )
}
