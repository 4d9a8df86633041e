import { join, relative, sep } from 'node:path'
import t from 'tap'
import { Project } from 'ts-morph'
import { examplesOf } from '../../release/check-packages.ts'
import { assertPage } from '../support/documented-page.ts'
import { entryPoints } from '../support/entry-points.ts'
import { renderEntryPoint, undocumented } from './render.ts'

const root = join(import.meta.dirname, '..', '..')
const project = new Project({
  tsConfigFilePath: join(root, 'tsconfig.base.json'),
  skipAddingFilesFromTsConfig: true,
})
const entries = Array.from(entryPoints(root), ([specifier, path]) => ({
  specifier,
  file: project.addSourceFileAtPath(path),
}))
const packages = Map.groupBy(entries, ({ specifier }) => specifier.split('/')[1]!)
/** These only re-export names of their package. */
const light = /store\/core|controller\/fold|broker\/delta-applier/
const note =
  'Generated from the doc comments by `REWRITE=1 pnpm test --all test/api-reference`. Internal names are left out.'

for (const [name, files] of packages) {
  t.test(`the API reference of ${name} matches its doc comments`, async (t) => {
    t.same(
      files.flatMap(({ file }) => undocumented(file)),
      [],
      'functions and classes without a doc comment',
    )
    const sections = files.flatMap(({ specifier, file }) => {
      if (!light.test(specifier)) return renderEntryPoint(specifier, file)
      const names = [...file.getExportedDeclarations().keys()].toSorted().map((one) => `\`${one}\``)
      return [
        `## ${specifier}`,
        `A [light entry point](../../install.md#light-entry-points) with ${names.join(', ')}.`,
      ]
    })
    assertPage(t, `reference/api/${name}.md`, [`# API: ${name}`, note, ...sections].join('\n\n'))
  })
}

t.test('a name is left out wherever its @internal stands', async (t) => {
  project.createSourceFile(
    '/parts.ts',
    '/** @internal */ export type A = 1; export type B = 2; export type C = 3',
  )
  const index =
    "export type { A, C } from './parts.ts'\n/** @internal */\nexport type { B } from './parts.ts'"
  const page = renderEntryPoint('parts', project.createSourceFile('/index.ts', index))
  t.same(page, ['## parts', '### C', '`type C = 3`'])
})

t.test('the examples of the doc comments compile', async (t) => {
  project.resolveSourceFileDependencies()
  const examples = project
    .getSourceFiles()
    .filter((file) => !file.isInNodeModules())
    .flatMap((file) =>
      Array.from(file.getFullText().matchAll(/\* @example\b(.*?)\*\//gs), ([, comment = ''], index) => {
        const [program = 'aFencedProgram'] = examplesOf(comment.replaceAll(/^ *\* ?/gm, ''))
        const name = `${relative(root, file.getFilePath()).replaceAll(sep, '-')}-${index}.ts`
        return project.createSourceFile(join(root, 'test', name), program)
      }),
    )
  t.ok(examples.length > 0)
  for (const example of examples)
    t.equal(
      project.formatDiagnosticsWithColorAndContext(example.getPreEmitDiagnostics()),
      '',
      example.getBaseName(),
    )
})

const links = [...packages.keys()].map((name) => `- [${name}](api/${name}.md)`)
assertPage(t, 'reference/api.md', ['# API reference', note, links.join('\n')].join('\n\n'))
