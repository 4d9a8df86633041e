import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openPartitionStorage } from '@quorate/broker'
import { encodeBatch } from '@quorate/kafka-protocol'
import t from 'tap'
import { run } from './quorate.ts'
import { singleNode } from './single-node.ts'

t.test('salvage names the lost offsets, and a dry run fails until it has run', async (t) => {
  const root = t.testdir({ 'node.yaml': singleNode(19001, 'clusterId: c') })
  const [config, path] = [join(root, 'node.yaml'), join(root, 'data', 'partitions')]
  const salvage = (...args: string[]) => run(['salvage', '--config', config, ...args])
  await run(['format', '--config', config])
  t.match(await salvage(), { code: 1, stderr: /holds no partitions/ })
  {
    await using storage = await openPartitionStorage({ path })
    const batches = ['first', 'second', 'third'].map((text, index) => {
      const records = [{ value: Buffer.from(text) }, { value: null }]
      const payload = encodeBatch(records, { baseOffset: 2 * index, leaderEpoch: 0 })
      return { baseOffset: 2 * index, count: 2, epoch: 0, timestampMs: 0, attributes: 0, payload }
    })
    await (await storage.open('t-0')).write({ batches })
  }
  for (const where of [[path, '--name=t-0'], [join(path, 't-0')]])
    t.match(await run(['log', 'dump', '--verify', '--directory', ...where]), {
      code: 0,
      stdout: /^3 batches .* 6 records.* all checksums valid/,
    })
  const file = join(path, 't-0', '00000000000000000000.log')
  writeFileSync(file, readFileSync(file, 'latin1').replace('second', 'secant'), 'latin1')
  t.match(await salvage('--dry-run'), {
    code: 1,
    stdout: 't-0: unreadable offsets 2 to 3\nlogs verified: 1; damaged: 1\n',
    stderr: /without --dry-run/,
  })
  t.match(await run(['log', 'dump', '--directory', join(path, 't-0')]), {
    code: 1,
    stderr: /LOG_CORRUPT|checksum/,
  })
  t.match(await salvage('t-1'), { code: 1, stderr: /no log named t-1/ })
  t.same(JSON.parse((await salvage('t-0', '--json')).stdout), {
    dryRun: false,
    logs: [
      {
        name: 't-0',
        startOffset: 0,
        endOffset: 6,
        isDamaged: true,
        lost: [{ from: 2, to: 4 }],
        mayHaveLostMore: false,
      },
    ],
  })
  t.match(await salvage('--dry-run', 't-0'), { code: 0, stdout: 'logs verified: 1; damaged: 0\n' })
  await using storage = await openPartitionStorage({ path })
  t.same(await storage.names(), ['t-0', 't-0.salvaged-1'], 'the broker will know that records are missing')
})

t.test('salvage names a transaction whose marker may be lost', async (t) => {
  const root = t.testdir({ 'node.yaml': singleNode(19001, 'clusterId: c') })
  const [config, path] = [join(root, 'node.yaml'), join(root, 'data', 'partitions')]
  await run(['format', '--config', config])
  {
    await using storage = await openPartitionStorage({ path })
    const batches = ['first', 'second'].map((text, baseOffset) => {
      const header = { baseOffset, leaderEpoch: 0, producerId: 7, producerEpoch: 0, isTransactional: true }
      const payload = encodeBatch([{ value: Buffer.from(text) }], header)
      return { baseOffset, count: 1, epoch: 0, timestampMs: 0, attributes: 0, payload }
    })
    await (await storage.open('t-0')).write({ batches })
  }
  const file = join(path, 't-0', '00000000000000000000.log')
  writeFileSync(file, readFileSync(file, 'latin1').replace('second', 'secant'), 'latin1')
  t.match(await run(['salvage', '--config', config]), {
    stdout:
      /transaction of producer 7 from offset 0 is unknown; its records before offset 1 are moved to a kept log/,
  })
})
