import { afterEach, expect, test, vi } from 'vitest'
import entryPoints from './entry-points.cjs'
import scenarios from './scenarios.cjs'

scenarios({ test, expect, afterEach, timers: vi, load: (name) => import(name), entryPoints })
