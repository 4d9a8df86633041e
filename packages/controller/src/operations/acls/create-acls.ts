import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { type Failure, failure } from '../../failure.ts'
import { randomUuid } from '../../random-uuid.ts'
import { type Acl, AclOperation, aclFields, PatternType, Permission, ResourceType } from '../../state/acl.ts'
import { acls } from '../../state/acls.ts'

/** ACLs that one request may create or delete: Kafka's limit of records per batch. */
export const mostAcls = 10_000

/** Creates ACLs. An existing ACL is kept, and an invalid one has a failure at its position in the result. */
export const createAcls = command(
  { acls },
  { creations: z.array(z.object(aclFields)) },
  (tx, { creations }, at) => {
    if (creations.length > mostAcls)
      return refuse('POLICY_VIOLATION', { message: `a request may create at most ${mostAcls} ACLs` })
    return creations.map((acl): Partial<Failure> => {
      const wrong = aclFault(acl)
      if (wrong !== undefined) return wrong
      const [known] = tx.acls.where(acl)
      if (known === undefined) tx.acls.set({ id: randomUuid(at), ...acl })
      return {}
    })
  },
)

function aclFault(acl: Acl): Failure | undefined {
  const { resourceType, resourceName, patternType, principal, operation, permissionType } = acl
  const invalid = (message: string): Failure => failure('INVALID_REQUEST', message)
  if (!isOne(ResourceType, resourceType)) return invalid(`unknown resource type ${resourceType}`)
  if (patternType !== PatternType.literal && patternType !== PatternType.prefixed)
    return invalid(`invalid ACL pattern type ${patternType}`)
  if (!isOne(AclOperation, operation)) return invalid(`unknown operation ${operation}`)
  if (!isOne(Permission, permissionType)) return invalid(`unknown permission type ${permissionType}`)
  if (resourceName === '') return invalid('the resource name must not be empty')
  if (resourceType === ResourceType.cluster && resourceName !== clusterName)
    return invalid(`the name of the cluster resource must be ${clusterName}`)
  return principal.includes(':')
    ? undefined
    : invalid(`'${principal}' is not a principal; expected TYPE:NAME, such as User:alice`)
}

const clusterName = 'kafka-cluster'

/** Whether `value` is one of `values`, and not `any`. */
function isOne(values: Readonly<Record<string, number>>, value: number): boolean {
  return value !== 1 && Object.values(values).includes(value)
}
