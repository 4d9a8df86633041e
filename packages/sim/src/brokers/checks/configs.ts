import { ConfigOperation, ConfigResource, type Controller } from '@quorate/controller'
import type { Image, Store } from '@quorate/store'
import { check } from '../../checks/violation.ts'
import { textOf } from '../../text.ts'

const resourceType = ConfigResource.clientMetrics
const nameOf = (number: number): string => textOf(number, 255)
const valueOf = (number: number): string => textOf(number + 1, 4_000)

/** Configs with drawn text. No config of a topic takes free text, so a topic must refuse it, and a metrics subscription must keep it. */
export class ConfigCheck {
  readonly #acknowledged = new Set<number>()

  /** The numbers whose configs must exist now. */
  get kept(): readonly number[] {
    return [...this.#acknowledged]
  }

  /** Gives the text of `number` to its subscription and to a topic, if there is one. @throws Violation, or what the store throws */
  async set(store: Pick<Store<Controller>, 'execute' | 'image'>, number: number): Promise<void> {
    const configsOf = (name: string) => [
      { name, configOperation: ConfigOperation.set, value: valueOf(number) },
    ]
    const [topic] = store.image.topics
    const responses = await store.execute.incrementalAlterConfigs({
      resources: [
        { resourceType, resourceName: nameOf(number), configs: configsOf('metrics') },
        {
          resourceType: ConfigResource.topic,
          resourceName: topic?.name ?? 'none',
          configs: configsOf('cleanup.policy'),
        },
      ],
    })
    const [ofSubscription, ofTopic] = responses.map(({ error }) => error)
    check(
      ofSubscription === undefined && ofTopic !== undefined,
      'every proposal has an outcome',
      () => `the text of ${number} gave ${ofSubscription} for a subscription, and ${ofTopic} for a topic`,
    )
    this.#acknowledged.add(number)
  }

  /** @param known - what was `kept` when `image` was requested @throws Violation if a config is missing or has other text */
  check({ configs }: Image<Controller>, known: readonly number[]): void {
    for (const number of known) {
      const found = configs.get([resourceType, nameOf(number), 'metrics'])?.value
      check(
        found === valueOf(number),
        'reads see what was acknowledged',
        () => `config ${number} is ${JSON.stringify(found)}`,
      )
    }
  }
}
