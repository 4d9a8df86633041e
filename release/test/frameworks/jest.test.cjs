const { afterEach, expect, jest: timers, test } = require('@jest/globals')
const entryPoints = require('./entry-points.cjs')
const scenarios = require('./scenarios.cjs')

scenarios({ test, expect, afterEach, timers, load: require, entryPoints })
