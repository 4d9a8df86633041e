// Own process: it replaces a method of LevelDB's batches.
import { setImmediate as nextTurn } from 'node:timers/promises'
import { Level } from 'level'
import t, { type Test } from 'tap'
import { Documents } from '../src/documents.ts'

const full = new Error('No space left on device')
const version = Uint8Array.of(1)
const put = [{ id: 'a', text: 'one' }]

/** `nextWrite` replaces LevelDB's next write of a batch. */
async function open(t: Test) {
  const directory = t.testdir()
  await using database = new Level(`${directory}/other`)
  await database.open()
  const batches = Object.getPrototypeOf(database.batch()) as { _write: (options: object) => Promise<void> }
  const write = batches._write
  const disk = {
    writes: 0,
    nextWrite: undefined as (() => Promise<void>) | undefined,
    last: Promise.resolve(),
  }
  t.capture(batches, '_write', function (this: unknown, options: object) {
    const { nextWrite } = disk
    disk.nextWrite = undefined
    disk.writes += 1
    return (disk.last = nextWrite?.() ?? write.call(this, options))
  })
  const documents = await Documents.open(directory)
  return { documents, disk, one: await documents.open('one'), other: await documents.open('other') }
}

t.test('after a failed write, the storage writes nothing more, and reports no version', async (t) => {
  const { documents, disk, one, other } = await open(t)
  await using _ = documents
  const installation = await other.install(version, 1)
  const chunk = Buffer.from('[["a","one"]]')
  await installation.write(chunk)
  disk.nextWrite = () => Promise.reject(full)
  await t.rejects(async () => one.apply(put, version, 1), full)
  disk.writes = 0
  const calls = {
    apply: () => other.apply(put, version, 1),
    version: () => other.version(),
    install: () => one.install(version, 1),
    write: () => installation.write(chunk),
    commit: () => installation.commit(),
    abort: () => installation.abort(),
    open: () => documents.open('new'),
    remove: () => documents.remove('one'),
  }
  for (const [name, call] of Object.entries(calls)) await t.rejects(async () => call(), full, name)
  t.equal(disk.writes, 0)
  t.equal(await documents.failed, full)
})

for (const order of ['before', 'after'])
  t.test(`a write fails if one that began ${order} it reports a failure later`, async (t) => {
    const { documents, disk, one, other } = await open(t)
    await using _ = documents
    const late = Promise.withResolvers<void>()
    const fail = () => {
      disk.nextWrite = () => late.promise
      return t.rejects(async () => one.apply(put, version, 1), full)
    }
    const earlier = order === 'before' && fail()
    const concurrent = t.rejects(async () => other.apply(put, version, 1), full)
    const written = disk.last
    const later = order === 'after' && fail()
    await written
    await nextTurn()
    late.reject(full)
    await Promise.all([earlier, concurrent, later])
  })

t.test('a failed deletion of old documents also fails the storage', async (t) => {
  const { documents, disk, one, other } = await open(t)
  await using _ = documents
  await one.apply(put, version, 1)
  const installation = await one.install(version, 1)
  const committed = installation.commit()
  disk.nextWrite = () => Promise.reject(full)
  await t.rejects(async () => committed, full)
  await t.rejects(async () => other.apply(put, version, 1), full)
})

t.test('an invalid chunk fails only its installation', async (t) => {
  const { documents, one } = await open(t)
  await using _ = documents
  const installation = await one.install(version, 1)
  await t.rejects(async () => installation.write(Buffer.from('[["a",null]]')))
  await installation.abort()
  await t.resolves(async () => one.apply(put, version, 1))
})
