import { AclOperation, PatternType, Permission, ResourceType } from '../../../src/state/acl.ts'
import type { AclRow } from '../../../src/operations/acls/find-acls.ts'
import { randomAcl } from '../../acls/authorizer-model.ts'
import type { Operation } from '../operation.ts'

interface Filter {
  readonly resourceTypeFilter: number
  readonly resourceNameFilter: string | null
  readonly patternTypeFilter: number
  readonly principalFilter: string | null
  readonly hostFilter: string | null
  readonly operation: number
  readonly permissionType: number
}

export const deleteAcls: Operation = {
  unordered: ['matchingAcls'],
  request({ random }) {
    const filters = Array.from({ length: 1 + random.upTo(2) }, (): Filter => {
      const acl = randomAcl(random)
      const or = <Value, Any>(value: Value, any: Any): Value | Any => (random.chance(0.4) ? value : any)
      return {
        resourceTypeFilter: or(acl.resourceType, ResourceType.any),
        resourceNameFilter: or(acl.resourceName, null),
        patternTypeFilter: or(acl.patternType, random.pick([PatternType.any, PatternType.match])),
        principalFilter: or(acl.principal, null),
        hostFilter: or(acl.host, null),
        operation: or(acl.operation, AclOperation.any),
        permissionType: or(acl.permissionType, Permission.any),
      }
    })
    return { filters }
  },
  ours(controller, { filters }: { filters: readonly Filter[] }) {
    const answer = controller.run('deleteAcls', {
      filters: filters.map(({ operation, permissionType, ...filter }) => ({
        resourceType: filter.resourceTypeFilter,
        resourceName: filter.resourceNameFilter,
        patternType: filter.patternTypeFilter,
        principal: filter.principalFilter,
        host: filter.hostFilter,
        operation,
        permissionType,
      })),
    }) as readonly { readonly error?: string; readonly matching: readonly AclRow[] }[]
    const filterResults = answer.map(({ error = 'NONE', matching }) => ({
      errorCode: error,
      matchingAcls: matching.map(matched),
    }))
    return { filterResults }
  },
}

function matched(row: AclRow): object {
  const { id: _, ...acl } = row
  return { errorCode: 'NONE', ...acl }
}
