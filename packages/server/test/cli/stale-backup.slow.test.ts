// Virtual time.
import { rmSync } from 'node:fs'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { openStore } from '@quorate/store'
import t from 'tap'
import { run } from './quorate.ts'
import { library } from './store-definition.ts'

t.test('a stale backup comes from the restarted survivor, and not from an empty node', async (t) => {
  const path = t.testdir()
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const common = { peers, logger: silentLogger }
  const open = (id: number, start: 'bootstrap' | 'join' = 'bootstrap') =>
    openStore(library, { ...common, path: `${path}/${id}`, id, start })
  const backUp = (...addresses: string[]) =>
    run(['store', 'backup', `${path}/backup`, '--allow-stale', '--json', '--bootstrap', addresses.join()])
  const nodes = await Promise.all([open(1), open(2), open(3)])
  await nodes[2].execute.shelve({ shelf: 1, titles: ['a'] })
  await nodes[2].execute.shelve({ shelf: 1, titles: ['b'] })
  await Promise.all(nodes.map((node) => node.close()))
  rmSync(`${path}/1`, { recursive: true })

  await using _ = await open(1, 'join')
  t.match(await backUp(peers[1]), { code: 1, stderr: /^error STORE_NODE_EMPTY/ })
  await using survivor = await open(3)
  t.ok(survivor.offset > 0)
  t.match(JSON.parse((await backUp(peers[1], peers[2], peers[3])).stdout), { offset: survivor.offset })
})
