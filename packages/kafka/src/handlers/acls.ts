import { type AclFilter, filterFault, findAcls } from '@quorate/controller/internal'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import { CreateAcls, DeleteAcls, DescribeAcls } from '@quorate/kafka-protocol/messages'
import { isFailure, statusOf } from '../failure.ts'
import { confirmedImage } from './confirmed-image.ts'
import { serve } from './handler.ts'

function filterOf(filter: KafkaRequest<typeof DescribeAcls>): AclFilter {
  return {
    resourceType: filter.resourceTypeFilter,
    resourceName: filter.resourceNameFilter,
    patternType: filter.patternTypeFilter,
    principal: filter.principalFilter,
    host: filter.hostFilter,
    operation: filter.operation,
    permissionType: filter.permissionType,
  }
}

export const describeAcls = serve(DescribeAcls, async (request, call, services) => {
  const filter = filterOf(request)
  const image =
    call.access.denial('describe', 'cluster') ?? filterFault(filter) ?? (await confirmedImage(call, services))
  if (isFailure(image)) return statusOf(image)
  const byResource = Map.groupBy(
    findAcls(image, filter),
    ({ resourceType, patternType, resourceName }) => `${resourceType} ${patternType} ${resourceName}`,
  )
  return { errorMessage: null, resources: Array.from(byResource.values(), (acls) => ({ ...acls[0], acls })) }
})

export const createAcls = serve(CreateAcls, async (request, call, { controller }) => {
  const denied = call.access.denial('alter', 'cluster')
  const results = await controller.forwardEach(
    call,
    request.creations.map(({ resourcePatternType: patternType, ...acl }) => ({ ...acl, patternType })),
    () => denied,
    (execute, creations) => execute.createAcls({ creations }),
  )
  return { results: results.map(statusOf) }
})

export const deleteAcls = serve(DeleteAcls, async (request, call, { controller }) => {
  const denied = call.access.denial('alter', 'cluster')
  const results = await controller.forwardEach(
    call,
    request.filters.map(filterOf),
    () => denied,
    (execute, filters) => execute.deleteAcls({ filters }),
  )
  return {
    filterResults: Array.from(results, (result) => ({
      ...statusOf(result),
      matchingAcls:
        'matching' in result ? result.matching.map((acl) => ({ ...acl, errorMessage: null })) : [],
    })),
  }
})
