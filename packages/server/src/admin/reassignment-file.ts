import { z } from 'zod'
import { ServerError } from '../errors.ts'
import { mebibyte, readText } from '../files/read-text.ts'
import { readYaml } from '../files/read-yaml.ts'

const partition = z.object({
  topic: z.string().min(1).max(249),
  partition: z.int().min(0),
  /** Broker IDs, the preferred leader first. */
  replicas: z.array(z.int().min(0)).min(1).max(100),
})

/** The format of `kafka-reassign-partitions.sh --reassignment-json-file`. `log_dirs` is ignored. */
const schema = z.object({ version: z.literal(1).default(1), partitions: z.array(z.unknown()) })

/** The target replicas of a partition. */
export type WantedReplicas = z.output<typeof partition>

/** Reads a reassignment file of at most 16 MiB. @throws REASSIGNMENT_FILE_INVALID: unreadable, invalid, or a duplicate partition */
export async function readReassignment(path: string): Promise<readonly WantedReplicas[]> {
  return parseReassignment(readText(path, { maxBytes: 16 * mebibyte, unreadable: invalid, invalid }), path)
}

/** Parses the text of a reassignment file; `name` is its name in error messages. @throws REASSIGNMENT_FILE_INVALID */
export function parseReassignment(text: string, name: string): readonly WantedReplicas[] {
  const found = new Map<string, WantedReplicas>()
  let isComplete = false
  for (const part of readYaml(text, { name, invalid, listKey: 'partitions' })) {
    if (isComplete) throw invalid(part.at([], 'the file must have only one document'))
    if (!part.isItem) {
      part.as(schema)
      isComplete = true
      continue
    }
    const wanted = part.as(partition)
    const id = `${wanted.topic}-${wanted.partition}`
    if (found.has(id)) throw invalid(part.at([], `${id} is listed twice`))
    found.set(id, wanted)
  }
  if (found.size === 0) throw invalid(`${name}:1: the file lists no partitions`)
  return [...found.values()]
}

function invalid(what: string, options?: ErrorOptions): ServerError {
  return new ServerError(
    'REASSIGNMENT_FILE_INVALID',
    what,
    'Write {"version": 1, "partitions": [{"topic": "orders", "partition": 0, "replicas": [1, 2, 3]}]}',
    options,
  )
}
