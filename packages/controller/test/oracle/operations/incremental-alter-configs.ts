import { ConfigOperation } from '../../../src/operations/configs/incremental-alter-configs.ts'
import { coded } from '../answers.ts'
import type { Operation } from '../operation.ts'
import { randomResource } from './config-requests.ts'

export const incrementalAlterConfigs: Operation = {
  unordered: ['responses'],
  weight: 3,
  request(world) {
    const { random } = world
    const resources = Array.from({ length: 1 + random.upTo(2) }, () => {
      const { configs, ...resource } = randomResource(world)
      const changes = configs.map(({ name, value }) => {
        const configOperation = random.chance(0.6) ? ConfigOperation.set : random.upTo(4)
        return { name, value, configOperation }
      })
      return { ...resource, configs: changes }
    })
    return { resources, validateOnly: random.chance(0.1) }
  },
  ours: (controller, request) => ({
    responses: coded(controller.run('incrementalAlterConfigs', request) as readonly object[]),
  }),
}
