import { afterEach, expect, jest, test } from '@jest/globals'
import entryPoints from './entry-points.cjs'
import scenarios from './scenarios.cjs'

scenarios({ test, expect, afterEach, timers: jest, load: (name) => import(name), entryPoints })
