// Own process: it collects garbage.
import { fstatSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import t from 'tap'
import { type OpenFile, openFile, openLockFile } from '../src/internal-files.ts'

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

function isOpen(fd: number): boolean {
  try {
    return fstatSync(fd).isFile()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EBADF') throw error
    return false
  }
}

t.test('writes follow each other, and closing is idempotent', async (t) => {
  const path = join(t.testdir(), 'file')
  await using file = await openFile(path, 'w+')
  for (const text of ['ab', 'cd']) await file.write(Buffer.from(text))
  const buffer = Buffer.from('....')
  t.equal(await file.read(buffer, 1, 3, 2), 2)
  t.same([String(buffer), await file.size(), readFileSync(path, 'utf8')], ['.cd.', 4, 'abcd'])
  await file.close()
})

t.test('a dropped file is closed, and a dropped lock file stays open', async (t) => {
  const descriptorOf = async (opening: Promise<OpenFile>): Promise<number> => (await opening).fd
  const lock = await descriptorOf(openLockFile(import.meta.filename, 'r'))
  const plain = await descriptorOf(openFile(import.meta.filename, 'r'))
  for (let round = 0; round < 200 && isOpen(plain); round += 1) {
    collect()
    await sleep(10)
  }
  t.same({ plain: isOpen(plain), lock: isOpen(lock) }, { plain: false, lock: true })
})
