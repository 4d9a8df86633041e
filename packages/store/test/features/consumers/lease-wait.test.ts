// Virtual time.
import { cp } from 'node:fs/promises'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import t from 'tap'
import { openStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { consumed, deposits, openConsuming } from '../../support/consuming.ts'
import { captureWarnings } from '../../support/warnings.ts'

const ignore = (): void => undefined

t.test("a consumer warns that it waits for its node's earlier process", async (t) => {
  const warnings = captureWarnings(t)
  const path = t.testdir()
  const open = (name: string): Promise<Any> =>
    openStore(consumed, { path: `${path}/${name}`, history: 'permanent' })
  await using first = await open('first')
  await first.consume('mail', deposits, ignore)
  await first.consume('mail', deposits, ignore)
  await cp(`${path}/first`, `${path}/killed`, { recursive: true })
  const waits = () => warnings.filter(({ code }) => code === 'STORE_CONSUMER_WAITING')
  t.same(waits(), [], 'the holder is running')
  await using second = await open('killed')
  await second.consume('mail', deposits, ignore)
  t.match(waits(), [{ message: /waits \d+ ms.*SIGTERM/ }])
})

t.test('an ordinary standby logs its wait once, and does not warn', async (t) => {
  const lines: string[] = []
  const log = (level: string) => (fields: Any) => fields.consumer && lines.push(level)
  const { node, client } = await openConsuming(t, 1, {
    logger: { ...silentLogger, info: log('info'), warn: log('warn') },
  })
  await client.consume('mail', deposits, ignore)
  const standby = await node.consume('mail', deposits, ignore)
  // Each makes the standby ask for the name again.
  for (const _ of [1, 2, 3]) await standby.replay()
  t.same(lines, ['info'])
})

t.test('observers in memory do not take each other for an earlier process', async (t) => {
  const peers = { 1: await freeAddress() }
  const { codes } = await openConsuming(t, 1, { peers })
  await using holder: Any = await openStore(consumed, { peers })
  await using standby: Any = await openStore(consumed, { peers })
  await holder.consume('mail', deposits, ignore)
  await standby.consume('mail', deposits, ignore)
  t.notOk(codes().includes('STORE_CONSUMER_WAITING'))
})
