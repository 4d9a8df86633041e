import { spawnSync } from 'node:child_process'
import { childNodeOptions } from '@quorate/testkit'
import t from 'tap'

const program = `
  import { mock } from 'node:test'

  const realSetInterval = setInterval
  mock.timers.enable()
  const { command, openStore } = await import('@quorate/store')
  const { startKafka } = await import('@quorate/server/kafka')

  await using store = await openStore({ time: command({}, {}, (_tx, _input, { now }) => now) }, { path: process.argv[1] })
  console.log('now is real:', (await store.execute.time()) >= performance.timeOrigin)

  realSetInterval(() => mock.timers.tick(3_600_000), 1).unref()
  await using kafka = await startKafka({ topics: ['orders'] })
  console.log('leader:', kafka.leaderOf('orders'))
`

t.test(
  'a store and a cluster keep real time if node:test has mocked the timers before the import',
  async (t) => {
    const { stdout, stderr } = spawnSync(
      process.execPath,
      ['--input-type=module', '--eval', program, t.testdir()],
      {
        cwd: import.meta.dirname,
        env: { ...process.env, NODE_OPTIONS: childNodeOptions },
        encoding: 'utf8',
        timeout: 60_000,
      },
    )
    t.equal(stdout, 'now is real: true\nleader: 1\n', stderr)
  },
)
