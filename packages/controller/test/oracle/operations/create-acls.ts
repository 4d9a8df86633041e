import { ResourceType } from '../../../src/state/acl.ts'
import { randomAcl } from '../../acls/authorizer-model.ts'
import { coded } from '../answers.ts'
import type { Operation } from '../operation.ts'

export const createAcls: Operation = {
  request({ random }) {
    const creations = Array.from({ length: 1 + random.upTo(4) }, () => {
      const { patternType, ...acl } = randomAcl(random)
      const wrong = random.pick([
        { resourceName: '' },
        { resourceType: ResourceType.cluster },
        { principal: 'alice' },
      ])
      return { ...acl, resourcePatternType: patternType, ...(random.chance(0.1) ? wrong : {}) }
    })
    return { creations }
  },
  ours(controller, { creations }: { creations: readonly { resourcePatternType: number }[] }) {
    const acls = creations.map(({ resourcePatternType: patternType, ...acl }) => ({ ...acl, patternType }))
    return { results: coded(controller.run('createAcls', { creations: acls }) as readonly object[]) }
  },
}
