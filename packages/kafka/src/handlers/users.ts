import {
  describeClientQuotas as describeQuotas,
  describeUserScramCredentials as describeCredentials,
} from '@quorate/controller'
import {
  AlterClientQuotas,
  AlterUserScramCredentials,
  DescribeClientQuotas,
  DescribeUserScramCredentials,
} from '@quorate/kafka-protocol/messages'
import { isFailure, statusOf } from '../failure.ts'
import { confirmedImage } from './confirmed-image.ts'
import { serve } from './handler.ts'

export const describeClientQuotas = serve(DescribeClientQuotas, async (request, call, services) => {
  const image = call.access.denial('describeConfigs', 'cluster') ?? (await confirmedImage(call, services))
  const quotas = isFailure(image) ? image : describeQuotas(image, request.components, request.strict)
  if (isFailure(quotas)) return { ...statusOf(quotas), entries: null }
  return {
    errorMessage: null,
    entries: quotas.map(({ entity, values }) => ({
      entity,
      values: Object.entries(values).map(([key, value]) => ({ key, value })),
    })),
  }
})

export const alterClientQuotas = serve(AlterClientQuotas, async (request, call, { controller, logger }) => {
  const denied = call.access.denial('alterConfigs', 'cluster')
  // The Java client sends NaN as the value of a removal.
  const entries = request.entries.map(({ entity, ops }) => ({
    entity,
    ops: ops.map(({ key, value, remove }) => ({ key, value: remove ? 0 : value, remove })),
  }))
  const results = await controller.forwardEach(
    call,
    entries,
    () => denied,
    (execute, accepted) =>
      execute.alterClientQuotas({ entries: accepted, validateOnly: request.validateOnly }),
  )
  for (const [index, { ops }] of entries.entries())
    for (const { key, remove } of request.validateOnly || isFailure(results[index]) ? [] : ops)
      if (!remove && (key === 'request_percentage' || key === 'connection_creation_rate'))
        logger.warn({ quota: key }, `${key} has no effect: this quota is not enforced`)
  return { entries: Array.from(entries, ({ entity }, index) => ({ entity, ...statusOf(results[index]) })) }
})

export const describeUserScramCredentials = serve(
  DescribeUserScramCredentials,
  async ({ users }, call, services) => {
    const image = call.access.denial('describe', 'cluster') ?? (await confirmedImage(call, services))
    if (isFailure(image)) return statusOf(image)
    const names = users?.map(({ name }) => name)
    const results = Array.from(describeCredentials(image, names), (result) => ({
      user: result.user,
      credentialInfos: result.credentials,
      ...statusOf(result),
    }))
    return { errorMessage: null, results }
  },
)

export const alterUserScramCredentials = serve(
  AlterUserScramCredentials,
  async ({ deletions, upsertions }, call, { controller }) => {
    const results =
      call.access.denial('alter', 'cluster') ??
      (await controller.forward(call, (execute) =>
        execute.alterUserScramCredentials({
          deletions,
          upsertions: upsertions.map((upsertion) => ({
            ...upsertion,
            salt: Uint8Array.from(upsertion.salt),
            saltedPassword: Uint8Array.from(upsertion.saltedPassword),
          })),
        }),
      ))
    if (!isFailure(results))
      return { results: results.map((result) => ({ user: result.user, ...statusOf(result) })) }
    const users = new Set([...deletions, ...upsertions].map(({ name }) => name))
    return { results: Array.from(users, (user) => ({ user, ...statusOf(results) })) }
  },
)
