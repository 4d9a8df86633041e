// Own process: it imports other test files, and changes where they run.
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { archivesThroughFailover } from '../../store/test/programs/archive.ts'
import { places, sharedPlace } from '../../store/test/programs/everywhere.ts'
import { postgresql } from '../src/index.ts'

if (findPostgresql() === undefined) t.pass('skipped', { skip: notInstalled })
else {
  const server = await startPostgresql()
  const pool = new Pool({ ...server.connection, max: 30 }).on('error', () => undefined)
  pool.on('error', () => undefined)
  t.teardown(async () => {
    await pool.end()
    await server[Symbol.asyncDispose]()
  })
  let count = 0
  const place = sharedPlace('on PostgreSQL', () => {
    const name = `program-${count++}`
    return () => postgresql({ pool, name, listen: '127.0.0.1:0' })
  })
  places.splice(0, Infinity, place)
  archivesThroughFailover(place)
  // The programs of the store's own tests, as they are.
  for (const program of [
    'bank.slow',
    'events.slow',
    'flags',
    'many-keys.slow',
    'moved',
    'orders',
    'registry',
    'scopes.slow',
  ])
    await import(`../../store/test/programs/${program}.test.ts`)
}
