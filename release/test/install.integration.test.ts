import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import { checkGuideTypes } from '../guide-types.ts'
import { installFromGit } from '../install.ts'
import {
  checkBundles,
  checkCommand,
  checkEntryPoints,
  checkExample,
  rootEntryPoints,
} from '../installed-project.ts'
import { unrefused } from '../platforms/too-old.ts'
import { frameworks, installFrameworks, runFramework } from '../test-frameworks.ts'

t.test(
  'an install from git with npm gives the libraries, their types and the command, and works in Jest and Vitest',
  async (t) => {
    // Outside the checkout, where nothing can be resolved from its node_modules.
    const directory = mkdtempSync(join(tmpdir(), 'quorate-install-'))
    t.teardown(() => rmSync(directory, { recursive: true, force: true }))
    const project = installFromGit('npm', join(import.meta.dirname, '..', '..'), directory)
    t.doesNotThrow(() => checkExample(project), "the README's example")
    t.doesNotThrow(() => checkEntryPoints(project), 'every entry point')
    const claims24 = `Object.defineProperty(process.versions, 'node', { value: '24.21.0' }); process.dlopen = process.abort`
    t.same(
      unrefused(directory, rootEntryPoints(project.root), [
        process.execPath,
        '--import',
        `data:text/javascript,${claims24}`,
      ]),
      [],
      'an older Node.js is refused before an addon loads',
    )
    t.doesNotThrow(() => checkBundles(project), 'ESM and CommonJS bundles')
    await t.resolves(checkCommand(project), 'the command')
    installFrameworks(project)
    t.doesNotThrow(() => checkGuideTypes(project), "the types of the guides' examples")
    for (const [name, command] of Object.entries(frameworks))
      await t.resolves(runFramework(project, command), name)
  },
)
