/** Copies each event into a table of PostgreSQL, together with its offset. Its second argument is the connection, as JSON. */
import { errorCode } from '@quorate/base'
import { readTask } from '@quorate/testkit'
import type { PoolConfig } from 'pg'
import { load, poolOf, type Task } from './task.ts'

const { root, place } = readTask() as Task
const { api, definition, optionsOf } = load(root)
const pool = poolOf(JSON.parse(process.argv[3] ?? '') as PoolConfig)
const client = await pool.connect()
// The last statement of a killed subscriber may still be running.
await client.query('SELECT pg_advisory_lock(1)')
const { rows } = await client.query<{ after: number }>('SELECT coalesce(max("offset"), 0) AS after FROM seen')
const source =
  'path' in place
    ? api.connectStore(definition, { peers: place.peers! })
    : await api.openStore(definition, optionsOf(place))
process.send?.('open')
try {
  for await (const { offset, data } of source.subscribe({ after: rows[0]!.after }))
    await client.query('INSERT INTO seen ("offset", id) VALUES ($1, $2)', [offset, data.id])
} catch (error) {
  // The campaign starts it again with the new place.
  if (errorCode(error) !== 'STORE_MOVED') throw error
}
