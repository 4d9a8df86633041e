// Own process: it replaces functions of built-in modules.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { DescribeLogDirs } from '@quorate/kafka-protocol/messages'
import { createLog, openLog } from '@quorate/log'
import t from 'tap'
import { directoryPlace } from '../../../store/src/event-index/directory-place.ts'
import { startKafka } from '../../src/embedded/index.ts'
import { wireClient } from '../kafka/support/wire-client.ts'

const mib = 2 ** 20
let freeBytes = 0
/** A bind mount of Docker Desktop. */
const virtiofs = () => ({ bsize: mib, frsize: 4_096, blocks: 2 ** 20, bavail: freeBytes / 4_096, files: 0 })
Object.assign(fs, { statfsSync: virtiofs })
Object.assign(fs.promises, { statfs: async () => virtiofs() })
syncBuiltinESMExports()

t.test('a log keeps its reserve where blocks are smaller than the size for transfers', async (t) => {
  freeBytes = 10 * mib
  const path = `${t.testdir()}/log`
  await createLog({ path })
  await using log = await openLog({ path, minFreeBytes: 64 * mib })
  await t.rejects(log.append([{ payload: new Uint8Array(1) }]), { code: 'LOG_DISK_FULL' })
})

t.test("a store's index and disk tables count in the same unit", async (t) => {
  freeBytes = 10 * mib
  t.equal(await directoryPlace(t.testdir()).freeBytes(), freeBytes)
})

t.test('DescribeLogDirs counts in the same unit', async (t) => {
  freeBytes = 2_048 * mib
  await using kafka = await startKafka({ directory: t.testdir() })
  using client = await wireClient(kafka.bootstrapServers[0]!)
  const { results } = await client.request(DescribeLogDirs, { topics: [] })
  t.has(results, [{ totalBytes: 4_096 * mib, usableBytes: freeBytes }])
})
