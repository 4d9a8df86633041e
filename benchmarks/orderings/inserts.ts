import { Pool } from 'pg'
import type { EngineAddress } from '../../torture/store/engines.ts'
import { closedLoop } from '../quorum/closed-loop.ts'
import type { Load } from '../quorum/protocol.ts'

/** What `pg` does without a store: each caller inserts a row, and commits it. @returns rows a second */
export async function measureInserts(
  { host, user, database }: EngineAddress & { readonly kind: 'postgresql' },
  load: Load,
): Promise<number> {
  const pool = new Pool({ host, user, database, max: 64 })
  await pool.query('create table if not exists plain (id bigserial primary key, value bytea)')
  await pool.query('alter table plain alter column value set storage external')
  const query = { name: 'insert', text: 'insert into plain (value) values ($1)' }
  const result = await closedLoop(load, (value) => pool.query({ ...query, values: [value] }))
  await pool.end()
  return result.type === 'result' ? result.commitsPerSecond : NaN
}
