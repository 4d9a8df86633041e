import { brokerConfigs } from './broker-configs.ts'
import { asRead, wholeNumber } from './config-type.ts'
import { ConfigResource, type ConfigsImage } from '../../state/configs.ts'
import { topicConfigs } from './topic-configs.ts'

/** The effective cluster-wide value of a broker config that Kafka defines. */
export function clusterConfig({ configs }: ConfigsImage, name: string): string {
  const { type, default: fallback } = brokerConfigs.get(name)!
  return asRead(type, configs.get([ConfigResource.broker, '', name])?.value ?? fallback!)
}

/** Returns a function that gives a config's effective value for a topic name: its own, or the cluster's default. */
export function configByTopic(tx: ConfigsImage, name: string): (topic: string) => string {
  const { type } = topicConfigs.get(name)!
  let fallback: string | undefined
  return (topic) => {
    const own = tx.configs.get([ConfigResource.topic, topic, name])
    return own === undefined ? (fallback ??= topicDefault(tx, name)) : asRead(type, own.value)
  }
}

/** The default of a topic config: the cluster-wide broker config with the highest precedence, or Kafka's default. */
export function topicDefault({ configs }: ConfigsImage, name: string): string {
  const definition = topicConfigs.get(name)!
  for (const [synonym, factor] of definition.synonyms) {
    const value = configs.get([ConfigResource.broker, '', synonym])?.value
    if (value !== undefined)
      return factor === 1 ? asRead(definition.type, value) : String(wholeNumber(value)! * BigInt(factor))
  }
  return definition.default!
}
