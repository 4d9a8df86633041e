import { transformSync } from 'esbuild'

type Run = (tx: unknown, input: unknown) => unknown

/** The functions that one source text becomes in real programs. `scope` has the variables that it refers to. */
export function formsOf(source: string, scope: Readonly<Record<string, unknown>>): Record<string, Run> {
  // oxlint-disable-next-line typescript/no-implied-eval -- the text of a command is what is tested
  const compile = (code: string): Run => new Function(...Object.keys(scope), code)(...Object.values(scope))
  const written = compile(`return ${source}`)
  const comment = `/* was: row.price += 1; row.fee = 100; ({ ...row, price }) */ // it's 200\n`
  const minified = transformSync(`result = ${source}`, { minify: true }).code
  return {
    written,
    commented: compile(`return ${source.replace('=> {', `=> { ${comment}`)}`),
    wrapped: (...args) => written(...args),
    bound: written.bind(null),
    minified: compile(`let result; ${minified}; return result`),
  }
}
