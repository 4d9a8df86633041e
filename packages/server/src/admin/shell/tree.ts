import type { Controller } from '@quorate/controller'
import type { Image } from '@quorate/store'
import {
  AclOperation,
  ConfigResource,
  entityOf,
  PatternType,
  Permission,
  ResourceType,
} from '@quorate/controller'
import { isSecret } from '@quorate/controller/internal'
import { nameOf } from '../names.ts'

/** A node of the tree: a file or a directory. */
export type Place = File | Directory

/** What `cat` prints: plain data. */
interface File {
  readonly kind: 'file'
  readonly content: () => unknown
}

/** Entries by name, looked up on demand, so that a tree of a million partitions is never built. */
export interface Directory {
  readonly kind: 'directory'
  readonly names: () => Iterable<string>
  readonly get: (name: string) => Place | undefined
}

type Metadata = Image<Controller>

/**
 * The metadata of a cluster as files and directories, much as `kafka-metadata-shell` has it below `/image`. What is secret is left
 * out.
 */
export function treeOf(image: Metadata): Directory {
  return directory({
    acls: rows(
      image.acls,
      ({ id }) => id,
      (id) => image.acls.get(id),
      shownAcl,
    ),
    brokers: rows(
      image.brokers,
      ({ brokerId }) => String(brokerId),
      (id) => image.brokers.get(Number(id)),
    ),
    cluster: directory({
      id: file(() => image.clusterId),
      controllers: rows(
        image.controllers,
        ({ controllerId }) => String(controllerId),
        (id) => image.controllers.get(Number(id)),
      ),
    }),
    configs: directory(
      Object.fromEntries(
        Object.entries(ConfigResource).map(([name, resourceType]) => [name, configsOf(image, resourceType)]),
      ),
    ),
    features: rows(
      image.features,
      ({ name }) => name,
      (name) => image.features.get(name),
      ({ featureLevel }) => featureLevel,
    ),
    producerIds: file(() => image.producerIds),
    quotas: quotasOf(image),
    topics: topicsOf(image),
    users: usersOf(image),
  })
}

function topicsOf({ topics, partitions }: Metadata): Directory {
  return {
    kind: 'directory',
    *names() {
      for (const { name } of topics.by('name')) yield name
    },
    get(name) {
      const [topic] = topics.where({ name })
      if (topic === undefined) return undefined
      const { topicId } = topic
      const count = partitions.rows.count(topicId)
      return {
        kind: 'directory',
        *names() {
          yield 'id'
          for (let id = 0; id < count; id += 1) yield String(id)
        },
        get(place) {
          if (place === 'id') return file(() => topicId)
          const partition = /^\d+$/.test(place) ? partitions.rows.get([topicId, Number(place)]) : undefined
          return partition && file(() => partition)
        },
      }
    },
  }
}

function configsOf({ configs }: Metadata, resourceType: number): Directory {
  return {
    kind: 'directory',
    names: () => new Set(Array.from(configs.prefix([resourceType]), (row) => nameInTree(row.resourceName))),
    get(name) {
      const resourceName = nameFromTree(name)
      const own = [...configs.prefix([resourceType, resourceName])]
      if (own.length === 0) return undefined
      return file(() =>
        Object.fromEntries(
          own.map(({ name: config, value }) => [config, isSecret(resourceType, config) ? '(hidden)' : value]),
        ),
      )
    },
  }
}

function quotasOf({ quotas }: Metadata): Directory {
  const nameOfEntity = (entity: string): string =>
    entityOf(entity)
      .map(({ entityType, entityName }) => `${entityType}=${nameInTree(entityName ?? '')}`)
      .join(',')
  return {
    kind: 'directory',
    names: () => new Set(Array.from(quotas, ({ entity }) => nameOfEntity(entity))),
    get(name) {
      const own = [...quotas].filter(({ entity }) => nameOfEntity(entity) === name)
      return own.length === 0
        ? undefined
        : file(() => Object.fromEntries(own.map(({ key, value }) => [key, value])))
    },
  }
}

function usersOf({ credentials }: Metadata): Directory {
  return {
    kind: 'directory',
    names: () => new Set(Array.from(credentials, ({ name }) => nameInTree(name))),
    get(name) {
      const own = [...credentials.prefix([nameFromTree(name)])]
      return own.length === 0
        ? undefined
        : file(() => own.map(({ mechanism, iterations }) => ({ mechanism, iterations })))
    },
  }
}

function shownAcl(acl: NonNullable<ReturnType<Metadata['acls']['get']>>): unknown {
  return {
    ...acl,
    resourceType: nameOf(ResourceType, acl.resourceType),
    patternType: nameOf(PatternType, acl.patternType),
    operation: nameOf(AclOperation, acl.operation),
    permissionType: nameOf(Permission, acl.permissionType),
  }
}

/** The name shown for the default resource. */
const nobody = '<default>'

/** Names of groups and users can contain slashes and control characters. */
function nameInTree(name: string): string {
  return name === '' ? nobody : name.replaceAll(/[%/\p{Cc}]/gu, encodeURIComponent)
}

function nameFromTree(name: string): string {
  return name === nobody ? '' : name.replaceAll(/%C2%[89][0-9A-F]|%[0-7][0-9A-F]/g, decodeURIComponent)
}

function file(content: () => unknown): File {
  return { kind: 'file', content }
}

function directory(places: Readonly<Record<string, Place>>): Directory {
  return {
    kind: 'directory',
    names: () => Object.keys(places),
    get: (name) => (Object.hasOwn(places, name) ? places[name] : undefined),
  }
}

/** The rows of a table, each a file. */
function rows<Row>(
  all: Iterable<Row>,
  nameOfRow: (row: Row) => string,
  get: (name: string) => Row | undefined,
  shown: (row: Row) => unknown = (row) => row,
): Directory {
  return {
    kind: 'directory',
    names: () => Array.from(all, nameOfRow),
    get(name) {
      const row = get(name)
      return row === undefined ? undefined : file(() => shown(row))
    },
  }
}
