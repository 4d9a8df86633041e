import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { DiskFiles } from '../../src/sorted-files/disk-files.ts'
import { readManifest } from '../../src/sorted-files/manifest.ts'
import { firstToMerge } from '../../src/sorted-files/merge.ts'
import type { Entry } from '../../src/sorted-files/page.ts'
import { FileCursor, type SortedFile } from '../../src/sorted-files/sorted-file.ts'
import { SortedFiles, type SortedFilesOptions } from '../../src/sorted-files/sorted-files.ts'

const random = seededRandom(1)

async function open(path: string, options: Partial<SortedFilesOptions<number>> = {}) {
  const files = new DiskFiles(path)
  const errors: unknown[] = []
  const sizes = await files.list()
  const manifest = readManifest<number>(files, sizes) ?? { files: [], state: 0 }
  const defaults = { files, random, prefixBytes: 4, cache: 2_048, keeps: () => () => true }
  const onError = (error: unknown) => void errors.push(error)
  const sorted = await SortedFiles.open({ ...defaults, onError, ...options }, manifest, sizes)
  const close = () => sorted.stopMerging().then(() => files.close())
  return { files, sorted, errors, state: manifest.state, [Symbol.asyncDispose]: close }
}

function fileOf(pairs: Iterable<readonly [string, string]>, number: number) {
  const left = [...pairs].toSorted(([a], [b]) => (a < b ? 1 : -1))
  const entries = {
    bytes: Buffer.alloc(0),
    keyStart: 0,
    valueStart: 0,
    end: 0,
    next() {
      const [key, value] = left.pop() ?? []
      if (key === undefined) return false
      Object.assign(entries, {
        bytes: Buffer.from(key + value),
        valueStart: key.length,
        end: (key + value).length,
      })
      return true
    },
  }
  return { entries, first: number, last: number }
}

const keyOf = ({ bytes, keyStart, valueStart }: Entry) =>
  Buffer.from(bytes).toString('latin1', keyStart, valueStart)

function contentsOf(files: readonly SortedFile[]) {
  const all = new Map<string, string>()
  for (const file of files)
    for (const cursor = new FileCursor(file); cursor.next();)
      all.set(keyOf(cursor), cursor.bytes.toString('latin1', cursor.valueStart, cursor.end))
  return all
}

async function until(isMet: () => boolean) {
  while (!isMet()) await setImmediate()
}

t.test('seeks in a file of several partitions agree with a sorted array', async (t) => {
  const keys = [...new Set(Array.from({ length: 12_000 }, () => String(random.upTo(1e7))))].toSorted()
  const valueOf = () => 'v'.repeat(random.chance(0.001) ? 70_000 : random.upTo(200))
  const pairs = keys.map((key) => [key, valueOf()] as const)
  await using opened = await open(t.testdir())
  await opened.sorted.commit(1, fileOf(pairs, 1))
  const [file] = opened.sorted.current
  t.ok(file!.partitions > 2)
  t.same([...contentsOf([file!])], pairs)
  const cursor = new FileCursor(file!)
  const wrong = ['', ':', ...keys, ...keys.map((key) => `${key}!`)].filter((key, number) => {
    const at = number < 2 ? number * keys.length : ((number - 2) % keys.length) + Number(key.endsWith('!'))
    const found = [
      cursor.seek(Buffer.from(key)) && keyOf(cursor),
      cursor.seekBefore(Buffer.from(key)) && keyOf(cursor),
    ]
    return found.join() !== [keys[at] ?? false, keys[at - 1] ?? false].join()
  })
  t.same(wrong, [])
  t.ok(keys.every((key) => file!.mayHave(Buffer.from(key.slice(0, 4)))))
  const absent = Array.from({ length: 900 }, (_, number) => Buffer.from(`${100 + number}x`))
  t.ok(absent.filter((prefix) => file!.mayHave(prefix)).length < 30)
})

t.test('merges keep the newest value of each key, across restarts', async (t) => {
  const [path, model] = [t.testdir(), new Map<string, string>()]
  for (let number = 0; number < 60;) {
    await using opened = await open(path)
    t.same([opened.state, contentsOf(opened.sorted.current)], [number, model])
    for (let left = 10; left > 0; left--) {
      const added = new Map(
        Array.from({ length: random.upTo(300) }, () => [`k${random.upTo(3_000)}`, `${number}`]),
      )
      await opened.sorted.commit(++number, fileOf(added, number))
      for (const [key, value] of added) model.set(key, value)
    }
    t.same(opened.errors, [])
  }
  await using opened = await open(path)
  const { sorted } = opened
  await until(() => firstToMerge(sorted.current.map(({ layout }) => layout.bytes)) === undefined)
  await sorted.stopMerging()
  t.same([sorted.current[0]!.layout.first, sorted.current.at(-1)!.layout.last], [1, 60])
  t.ok(sorted.current.length < 10)
  t.equal(readdirSync(path).length, sorted.current.length + 1)
})

t.test('the number of files and the bytes written grow with the logarithm of the size', async (t) => {
  let [sizes, written, most] = [[] as number[], 0, 0]
  for (let added = 0; added < 10_000; added++) {
    sizes.push(1)
    for (let first = firstToMerge(sizes); first !== undefined; first = firstToMerge(sizes)) {
      sizes = [...sizes.slice(0, first), sizes.slice(first).reduce((a, b) => a + b)]
      written += sizes.at(-1)!
    }
    most = Math.max(most, sizes.length)
  }
  t.ok(most <= 18 && written / 10_000 < 7, `${most} files, ${written / 10_000} merges of each entry`)
})

t.test('a merge drops the entries that the committed state does not keep', async (t) => {
  await using opened = await open(t.testdir(), { keeps: (state) => (entry) => Number(keyOf(entry)) >= state })
  for (const number of [1, 2, 3, 4]) await opened.sorted.commit(number, fileOf([[`${number}`, 'v']], number))
  await until(() => opened.sorted.current.length === 1)
  t.same([...contentsOf(opened.sorted.current).keys()], ['4'])
})

t.test('a merge on a full disk is reported, changes nothing, and is tried again', async (t) => {
  const path = t.testdir()
  let isFull = false
  const keeps = () => () => {
    if (isFull) throw new Error('ENOSPC')
    return true
  }
  await using opened = await open(path, { keeps })
  const add = (number: number) => opened.sorted.commit(number, fileOf([[`${number}`, 'v']], number))
  isFull = true
  for (const number of [1, 2, 3, 4]) await add(number)
  await until(() => opened.errors.length === 1)
  t.equal(readdirSync(path).length, 5)
  isFull = false
  await add(5)
  await until(() => opened.sorted.current.length === 1)
  t.equal(contentsOf(opened.sorted.current).size, 5)
})

t.test('a wrong bit anywhere is detected', async (t) => {
  const path = t.testdir()
  {
    await using opened = await open(path)
    await opened.sorted.commit(
      1,
      fileOf(
        Array.from({ length: 200 }, (_, number) => [`k${number}`, 'value']),
        1,
      ),
    )
  }
  const readAll = async () => {
    await using opened = await open(path)
    contentsOf(opened.sorted.current)
    opened.sorted.current[0]!.mayHave(Buffer.from('k100'))
  }
  for (const name of readdirSync(path)) {
    const [bytes, undetected] = [readFileSync(`${path}/${name}`), [] as number[]]
    for (let at = 0; at < bytes.length; at += 23) {
      writeFileSync(`${path}/${name}`, bytes.with(at, bytes[at]! ^ 16))
      if ((await readAll().catch((error: Error) => error.name)) !== 'DamagedError') undetected.push(at)
    }
    writeFileSync(`${path}/${name}`, bytes)
    t.same(undetected, [], name)
  }
})
