import { join } from 'node:path'

/** Where the parts of a data directory are. */
export interface DirectoryLayout {
  /** Which cluster the directory belongs to; written last by format, so that it proves the rest. */
  readonly identity: string
  /** The identity while `replaceFile` writes it. */
  readonly identityAside: string
  /** The initial SCRAM credentials; exists only after `format --add-scram`. */
  readonly users: string
  /** The guard file. It is outside the store's directory, and nothing else opens it. */
  readonly guard: string
  /** The store of the metadata, which knows whose node it is. */
  readonly metadata: string
  /** The records of the partitions. Only a broker with Kafka listeners has it. */
  readonly partitions: string
}

/** The layout of format version 1 in `directory`. */
export function layoutOf(directory: string): DirectoryLayout {
  return {
    identity: join(directory, 'node.json'),
    identityAside: join(directory, 'node.json.aside'),
    users: join(directory, 'users.json'),
    guard: join(directory, 'guard'),
    metadata: join(directory, 'metadata'),
    partitions: join(directory, 'partitions'),
  }
}
