/** Leads a store, and kills itself at a step of its one purge. */
import { openStore } from '@quorate/store'
import { Pool } from 'pg'
import { killAt, wrap } from '../../../store/test/support/kill-purge.ts'
import { people } from '../../../store/test/support/people.ts'
import { postgresql } from '../../src/index.ts'
import { PostgresqlLog } from '../../src/postgresql-log.ts'

const [connection, name, indexPath, step] = process.argv.slice(2) as [string, string, string, string]
const at = killAt(step)
wrap(PostgresqlLog.prototype, 'deleteBefore', async (_, run) => {
  at('deleting')
  await run()
  at('deleted')
})

const log = postgresql({ pool: new Pool(JSON.parse(connection)), name })
const store = await openStore(people, { log, history: 'permanent', indexPath })
if (step === 'begun') await store.purge()
setTimeout(() => process.exit(1), 30_000)
