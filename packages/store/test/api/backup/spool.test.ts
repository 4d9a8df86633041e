// Own process: it changes the environment.
import { join } from 'node:path'
import { Readable } from 'node:stream'
import t from 'tap'
import { spool } from '../../../src/api/backup/spool.ts'

t.test('the source is closed if its temporary copy cannot be created', async (t) => {
  process.env['TMPDIR'] = join(t.testdir(), 'missing')
  const source = new Readable({ read: () => source.push(Buffer.alloc(1_024)) })
  await t.rejects(spool(source, undefined, true), { code: 'ENOENT' })
  t.ok(source.destroyed)
})
