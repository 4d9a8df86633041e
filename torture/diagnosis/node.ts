/** One voter with mutual TLS and default options. */
import { silentLogger } from '@quorate/base'
import { command, openStore, table } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import { tcp, type TlsFiles, tlsFiles } from '@quorate/transport-tcp'
import { z } from 'zod'

/** What a voter's process is started with. */
export interface Task {
  readonly id: number
  readonly path: string
  readonly peers: Readonly<Record<number, string>>
  readonly files: TlsFiles
}

const rows = table(1, { id: z.int() }, { key: 'id' })
const add = command({ rows }, {}, (tx) => tx.rows.set({ id: tx.rows.size }))
const { files, ...place } = readTask() as Task
const transport = tcp({ tls: { credentials: tlsFiles(files) } })
const store = await openStore({ rows, add }, { ...place, transport, logger: silentLogger })

const operations = {
  write: async (): Promise<unknown> => store.execute.add({}),
  lead: (): Promise<number> => store.members.transferLeadership(place.id),
}

/** What a voter can be asked to do. */
export type Operations = typeof operations

serve(operations)
