import { storeOutputs } from '../store/outputs.ts'
import { aclsOutput } from './acls.ts'
import { appliedOutput } from './apply/output.ts'
import { balancerOutput } from './balancer.ts'
import { unregisteredOutput } from './brokers.ts'
import { canStopOutput } from './can-stop.ts'
import { configChangesOutput, configsOutput } from './configs.ts'
import { brokersOutput, clusterOutput, partitionsOutput, quorumOutput, topicsOutput } from './descriptions.ts'
import { drainOutput } from './drain.ts'
import { dumpOutput } from './dump.ts'
import { electionsOutput } from './elect-leaders.ts'
import { featuresOutput } from './features.ts'
import { groupsOutput } from './groups/output.ts'
import { adoptedOutput } from './kept-logs/adopt.ts'
import { keptLogsOutput } from './kept-logs/kept-logs.ts'
import { producersOutput } from './producers.ts'
import { quorumMembersOutput } from './quorum.ts'
import { quotasOutput } from './quotas.ts'
import { reassignedOutput, reassignmentsOutput, reassignmentStateOutput } from './reassign.ts'
import { reassignmentPlanOutput } from './reassign-plan.ts'
import { createdOutput, deletedOutput, grownOutput, topicNamesOutput } from './topics.ts'
import { userChangeOutput, usersOutput } from './users.ts'

/** The zod schema of each command's `--json` output. For `dump`, the schema of one line. */
export const commandOutputs = {
  'acls add': aclsOutput,
  'acls list': aclsOutput,
  'acls remove': aclsOutput,
  'balancer exempt': balancerOutput,
  'balancer pause': balancerOutput,
  'balancer resume': balancerOutput,
  'balancer status': balancerOutput,
  'brokers can-stop': canStopOutput,
  'brokers drain': drainOutput,
  'brokers unregister': unregisteredOutput,
  'configs describe': configsOutput,
  'configs set': configChangesOutput,
  'configs unset': configChangesOutput,
  'describe brokers': brokersOutput,
  'describe cluster': clusterOutput,
  'describe partitions': partitionsOutput,
  'describe quorum': quorumOutput,
  'describe topics': topicsOutput,
  dump: dumpOutput,
  'elect-leaders': electionsOutput,
  'features downgrade': featuresOutput,
  'features list': featuresOutput,
  'features upgrade': featuresOutput,
  'groups describe': groupsOutput,
  'groups list': groupsOutput,
  'kept-logs adopt': adoptedOutput,
  'kept-logs list': keptLogsOutput,
  'kept-logs remove': keptLogsOutput,
  producers: producersOutput,
  'quorum add-voter': quorumMembersOutput,
  'quorum remove-voter': quorumMembersOutput,
  'quorum transfer': quorumMembersOutput,
  'quotas list': quotasOutput,
  'quotas remove': quotasOutput,
  'quotas set': quotasOutput,
  'reassign cancel': reassignedOutput,
  'reassign list': reassignmentsOutput,
  'reassign plan': reassignmentPlanOutput,
  'reassign start': reassignedOutput,
  'reassign verify': reassignmentStateOutput,
  'reassign wait': reassignmentStateOutput,
  ...storeOutputs,
  'topics apply': appliedOutput,
  'topics create': createdOutput,
  'topics delete': deletedOutput,
  'topics grow': grownOutput,
  'topics list': topicNamesOutput,
  'users list': usersOutput,
  'users remove': userChangeOutput,
  'users set': userChangeOutput,
} as const
