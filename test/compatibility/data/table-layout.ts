import assert from 'node:assert/strict'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { command, event, openStore, table } from '@quorate/store'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'

const fields = { id: z.int(), name: z.string(), size: z.int() }
const onDisk = { key: 'id', index: ['size'], unique: ['name'], storage: 'disk' } as const

/** A disk table that an event writes. `applied` receives the id of each row that the event sets, also in a replay of the log. */
function partsWith(id: number, applied: number[], more = {}) {
  const rows = table(id, { ...fields, ...more }, onDisk)
  const Added = event(id + 1, fields).changes({ rows }, (tx, row) => {
    applied.push(row.id)
    tx.rows.set(row)
  })
  return {
    rows,
    Added,
    add: command({ Added }, fields, (tx, row) => tx.Added(row)),
    remove: command({ rows }, { id: z.int() }, (tx, key) => tx.rows.delete(key.id)),
  }
}

function firstVersion(applied: number[] = [], more = {}) {
  const { rows: files, Added: FileAdded, add: addFile, remove: removeFile } = partsWith(20, applied, more)
  return { files, FileAdded, addFile, removeFile }
}

/** A new stack would place `users` before `files`, and the recorded one has it after them. */
function secondVersion(applied: number[] = [], more = {}) {
  const { rows: users, Added: UserAdded, add: addUser } = partsWith(10, applied)
  return { users, UserAdded, addUser, ...firstVersion(applied, more) }
}

/** It adds a field and another table. */
function thirdVersion(applied: number[]) {
  const { rows: groups, Added: GroupAdded, add: addGroup } = partsWith(1, applied)
  return { groups, GroupAdded, addGroup, ...secondVersion(applied, { note: z.string().default('none') }) }
}

const row = (id: number) => ({ id, name: `größer 😀 ${id}`, size: (id * 7) % 5 })

async function read(path: string, isResumed: boolean) {
  using seen = observed()
  const applied: number[] = []
  await using store = await openStore(thirdVersion(applied), { path, ...onDay(1), ...seen.options })
  await store.barrier()
  assert.equal(applied.length === 0, isResumed, 'the store replays its log only without the recorded files')
  await assert.rejects(store.execute.addFile({ ...row(30), name: row(1).name }))
  await store.execute.addFile(row(30))
  await store.execute.addGroup(row(40))
  const { files, users, groups } = store.image
  return [files, users, groups].map((rows) => ({
    size: rows.size,
    rows: [...rows],
    bySize: Array.from(rows.by('size').range({ from: 2 }), ({ id }) => id),
  }))
}

/** Disk tables that two definitions have written, and that a third resumes. Only the `layout` of the checkpoint allows that. */
export const tableLayout: Fixture = {
  async write(path) {
    using seen = observed()
    const options = { path: join(path, 'store'), ...onDay(0), ...seen.options }
    {
      await using store = await openStore(firstVersion(), options)
      for (let id = 1; id <= 6; id++) await store.execute.addFile(row(id))
    }
    await using store = await openStore(secondVersion(), options)
    for (let id = 11; id <= 13; id++) await store.execute.addUser(row(id))
    await store.execute.removeFile({ id: 2 })
  },
  async read(path) {
    const rebuilt = join(path, 'rebuilt')
    cpSync(join(path, 'store'), rebuilt, { recursive: true })
    rmSync(join(rebuilt, 'table-files'), { recursive: true })
    const [contents, replayed] = await Promise.all([read(join(path, 'store'), true), read(rebuilt, false)])
    assert.deepEqual(replayed, contents)
    return contents
  },
}
