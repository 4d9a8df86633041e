/** Loaded with `--import`. The process then lacks the rule that `QUORATE_WITHOUT` names. */
import { plant } from '../../src/planted/plant.ts'
import { rules } from './rules.ts'

plant(rules.find(({ name }) => name === process.env['QUORATE_WITHOUT'])!)
