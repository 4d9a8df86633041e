import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { connectStore, type Ordering, openStore, type StoreAuthorization } from '@quorate/store'
import { etcd } from '@quorate/store-etcd'
import { postgresql } from '@quorate/store-postgresql'
import { until, wordsOf } from '@quorate/testkit'
import * as etcdServers from '@quorate/testkit/etcd'
import * as postgresqlServer from '@quorate/testkit/postgresql'
import { tcp } from '@quorate/transport-tcp'
import { Pool } from 'pg'
import t, { type Test } from 'tap'
import { run } from '../packages/server/test/cli/quorate.ts'
import { library } from '../packages/server/test/cli/store-definition.ts'

const definition = `${join(import.meta.dirname, '../packages/server/test/cli/store-definition.ts')}#library`
const common = { logger: silentLogger, commandTimeoutMs: 30_000 }

async function store(line: string): Promise<string> {
  const { code, stdout, stderr } = await run(['store', ...wordsOf(line)])
  if (code !== 0) throw new Error(`${line}: ${stderr}`)
  return stdout
}

/** Two processes, of which the operator reaches the one that has not written. @returns a backup */
async function operate(t: Test, log: () => Ordering, hasHistory: boolean): Promise<string> {
  const [one, other, file] = [await freeAddress(), await freeAddress(), join(t.testdir(), 'backup')]
  const open = (listen: string) =>
    openStore(library, {
      ...common,
      log: log(),
      clientListeners: [{ listen }],
      ...(hasHistory && { history: 'permanent' }),
    })
  await using writer = await open(one)
  await using _ = await open(other)
  await writer.execute.shelve({ shelf: 1, titles: ['a'] })
  t.match(await store(`rows books --bootstrap ${other}`), /^1 +"a"/m)
  t.match(await store(`status --wait --bootstrap ${one},${other}`), 'one more node may stop')
  t.match(await run(['store', 'status', '--wait', '--bootstrap', one]), {
    code: 1,
    stderr: /names only one process/,
  })
  t.match(await run(['describe', '--bootstrap', one]), { code: 1, stderr: /NOT_A_KAFKA_CLUSTER/ })
  await store(`backup ${file} --bootstrap ${other}`)
  if (!hasHistory) return file
  await writer.consume('mail', {}, () => undefined)
  t.match(await store(`consumers pause mail --bootstrap ${other}`), /^mail +paused/m)
  t.match(await store(`purge --bootstrap ${other}`), 'complete')
  return file
}

t.test(
  'PostgreSQL',
  { skip: !postgresqlServer.findPostgresql() && postgresqlServer.notInstalled },
  async (t) => {
    await using server = await postgresqlServer.startPostgresql()
    const pool = new Pool(server.connection).on('error', () => undefined)
    await using _ = { [Symbol.asyncDispose]: () => pool.end() }
    await t.test('the commands work with `listen`', (t) =>
      operate(t, () => postgresql({ pool, name: 'listening', listen: '127.0.0.1:0' }), true),
    )
    await t.test('they work without it, and restore into the database', async (t) => {
      const file = await operate(t, () => postgresql({ pool, name: 'silent' }), true)
      const imports = `import pg from '${import.meta.resolve('pg')}'; import { postgresql } from '${import.meta.resolve('@quorate/store-postgresql')}'`
      const options = JSON.stringify({ ...server.connection, allowExitOnIdle: true })
      writeFileSync(
        `${file}.mjs`,
        `${imports}\nexport default { log: postgresql({ pool: new pg.Pool(${options}).on('error', () => {}), name: 'copy' }) }`,
      )
      await store(`restore ${file} --definition ${definition} --target ${file}.mjs`)
      await using copy = await openStore(library, { ...common, log: postgresql({ pool, name: 'copy' }) })
      t.equal(copy.image.books.size, 1)
    })
    await t.test(
      'with an authorization, the listener between the processes serves no rows, events or backups',
      async (t) => {
        const [listen, clients] = [await freeAddress(), await freeAddress()]
        const nothing = [{ operation: 'read', resourceType: 'library', resourceName: 'all' }]
        const authorization: StoreAuthorization = {
          isAllowed: () => false,
          commandNeeds: () => nothing,
          eventNeeds: () => nothing,
          rowNeeds: () => nothing,
        }
        const options = { ...common, history: 'permanent', authorization } as const
        await using leader = await openStore(library, {
          ...options,
          log: postgresql({ pool, name: 'guarded', listen, transport: tcp() }),
        })
        await using follower = await openStore(library, {
          ...options,
          log: postgresql({ pool, name: 'guarded', listen: '127.0.0.1:0', transport: tcp() }),
          clientListeners: [{ listen: clients }],
        })
        await follower.execute.lend({ title: 'a' })
        await until(() => leader.offset === follower.offset)
        for (const address of [listen, clients])
          for (const line of ['store rows books', 'events', `store backup ${t.testdir()}/backup`])
            t.match(
              await run([...wordsOf(line), '--bootstrap', address]),
              { code: 1, stdout: /^$/, stderr: /STORE_NOT_AUTHORIZED/ },
              line,
            )
        await using client = connectStore(library, { ...common, peers: [clients] })
        await t.rejects(client.execute.lend({ title: 'b' }), { code: 'STORE_NOT_AUTHORIZED' })
      },
    )
  },
)

t.test(
  'the commands work on etcd',
  { skip: !etcdServers.findEtcd() && etcdServers.notInstalled },
  async (t) => {
    await using servers = await etcdServers.startEtcd()
    await operate(t, () => etcd({ endpoints: servers.endpoints, name: 'library' }), false)
  },
)
