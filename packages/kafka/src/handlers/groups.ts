import { DeleteGroups, DescribeGroups, ListGroups } from '@quorate/kafka-protocol/messages'
import { codeOf, isFailure, statusOf } from '../failure.ts'
import { serve } from './handler.ts'
import { mapInTurns } from './in-turns.ts'

const firstVersionWithGroupNotFound = 6

export const describeGroups = serve(DescribeGroups, async (request, { access, version }, { groups }) => {
  const describe = async (groupId: string) => {
    const result =
      access.denial('describe', 'group', groupId) ?? (await groups.submit('describe', { groupId }))
    const operations = () => access.operationMask(request.includeAuthorizedOperations, 'group', groupId)
    if (!isFailure(result)) return { ...result, groupId, authorizedOperations: operations() }
    if (result.error !== 'GROUP_ID_NOT_FOUND') return { groupId, ...statusOf(result) }
    const status = version >= firstVersionWithGroupNotFound ? statusOf(result) : {}
    return { groupId, groupState: 'Dead', authorizedOperations: operations(), ...status }
  }
  return { groups: await mapInTurns(new Set(request.groups), describe) }
})

export const listGroups = serve(ListGroups, async ({ statesFilter, typesFilter }, { access }, { groups }) => {
  const all = await groups.list()
  if (isFailure(all)) return { errorCode: codeOf(all) }
  const maySeeAll = access.allows('describe', 'cluster')
  const [hasState, hasType] = [matcher(statesFilter), matcher(typesFilter)]
  return {
    groups: all.filter(
      (group) =>
        hasState(group.groupState) &&
        hasType(group.groupType) &&
        (maySeeAll || access.allows('describe', 'group', group.groupId)),
    ),
  }
})

/** An empty filter matches everything. Case is ignored. */
function matcher(filter: readonly string[]): (value: string) => boolean {
  const wanted = new Set(filter.map((value) => value.trim().toLowerCase()))
  return (value) => wanted.size === 0 || wanted.has(value.toLowerCase())
}

export const deleteGroups = serve(DeleteGroups, async ({ groupsNames }, { access }, { groups }) => {
  const remove = async (groupId: string) => ({
    groupId,
    errorCode: codeOf(
      access.denial('delete', 'group', groupId) ?? (await groups.submit('delete', { groupId })),
    ),
  })
  return { results: await mapInTurns(new Set(groupsNames), remove) }
})
