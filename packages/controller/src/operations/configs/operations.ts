import type { Settings } from '../settings.ts'
import { incrementalAlterConfigs } from './incremental-alter-configs.ts'
import { legacyAlterConfigs } from './legacy-alter-configs.ts'

/** The commands that change configs. */
export const configOperations = (settings: Settings) => ({
  incrementalAlterConfigs: incrementalAlterConfigs(settings),
  legacyAlterConfigs: legacyAlterConfigs(settings),
})
