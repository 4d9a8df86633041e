import type { Snapshots } from '@quorate/base'
import { openSnapshots } from '@quorate/log'
import { createMemorySnapshotDirectory, openMemorySnapshots } from '@quorate/log/memory'
import t from 'tap'
import { compare, drawBytes } from './compare.ts'

t.test('snapshots in memory respond as those in a directory do', async (t) => {
  const [path, directory] = [t.testdir(), createMemorySnapshotDirectory()]
  await compare<Snapshots>(t, {
    real: () => openSnapshots({ directory: path }),
    model: () => openMemorySnapshots({ directory }),
    stop: (snapshots) => snapshots.close(),
    calls: 20,
    draw(random, { all }) {
      const kind = random.pick(['create', 'create', 'read', 'read', 'delete'])
      const fresh = { endOffset: 1 + random.upTo(random.pick([9, 2 ** 52])), epoch: random.upTo(2 ** 31) }
      const isKnown = all.length > 0 && random.chance(kind === 'create' ? 0.1 : 0.9)
      const { endOffset, epoch, bytes } = isKnown ? random.pick(all) : { ...fresh, bytes: 0 }
      const id = { endOffset, epoch }
      if (kind === 'delete') return [[kind, id], (snapshots) => snapshots.delete(id)]
      const range = { position: random.upTo(bytes + 2), maxBytes: 1 + random.upTo(bytes + 2) }
      if (kind === 'read') return [[kind, id, range], (snapshots) => snapshots.read(id, range)]
      const pieces = Array.from({ length: random.upTo(4) }, () =>
        drawBytes(random, random.pick([300, 70_000])),
      )
      const end = random.pick(['finish', 'finish', 'finish', 'close', 'abandon'] as const)
      const create = async (snapshots: Snapshots) => {
        const writer = await snapshots.create({ ...id, timestampMs: 1 })
        for (const piece of pieces) await writer.write(piece)
        return end === 'abandon' ? writer.bytes : writer[end]()
      }
      return [[kind, id, end], create]
    },
    async contents(snapshots) {
      const bodies = []
      for (const id of snapshots.all)
        bodies.push(Buffer.concat(await Array.fromAsync(snapshots.contents(id))))
      return [snapshots.all, snapshots.damaged, bodies]
    },
  })
})
