import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { findEtcd, notInstalled, startEtcd } from '@quorate/testkit/etcd'
import t from 'tap'

const directory = join(import.meta.dirname, '..')
const readme = readFileSync(join(directory, 'README.md'), 'utf8')
const skip = findEtcd() === undefined && notInstalled

t.test('the example of the README runs unchanged', { skip }, async (t) => {
  await using servers = await startEtcd()
  const env = { ...process.env, NODE_OPTIONS: '', ETCD_ENDPOINTS: servers.endpoints.join(',') }
  const [, program = ''] = /^```ts etcd\n(.*?)^```$/ms.exec(readme) ?? []
  const running = promisify(execFile)(
    process.execPath,
    ['--input-type=module-typescript', '--eval', program],
    {
      cwd: directory,
      env,
    },
  )
  await t.resolves(running, program)
})
