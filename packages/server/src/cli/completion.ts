import type { Command } from 'commander'

/** The shells that can complete what is typed. */
export const shells = ['bash', 'zsh', 'fish'] as const
/** The name of a shell. */
export type Shell = (typeof shells)[number]

interface Word {
  readonly word: string
  readonly description: string
}

/** A command, by all words that lead to it, and what can follow. */
interface Place {
  readonly path: string
  readonly words: readonly Word[]
}

/** A shell completion script for the commands and options of `program`. */
export function completionScript(shell: Shell, program: Command): string {
  const name = program.name()
  return scripts[shell](name, placesIn(program, name))
}

function placesIn(command: Command, path: string): readonly Place[] {
  const inner = command.commands.map((one) => ({ word: one.name(), description: one.description() }))
  const choices = command.registeredArguments
    .flatMap(({ argChoices = [] }) => argChoices)
    .map((word) => ({ word, description: '' }))
  const options = command.options
    .filter(({ hidden, long }) => !hidden && long !== undefined)
    .map(({ long, description }) => ({ word: long!, description }))
  const words = [...inner, ...choices, ...options, { word: '--help', description: 'show help' }]
  return [{ path, words }, ...command.commands.flatMap((one) => placesIn(one, `${path} ${one.name()}`))]
}

type Script = (name: string, places: readonly Place[]) => string

const scripts: Readonly<Record<Shell, Script>> = {
  bash: (name, places) => `# Put this into ~/.bashrc: eval "$(${name} completion bash)"
_${name}() {
  local place=${name} word words=
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    case "$place $word" in
      ${patternsOf(places)}) place="$place $word" ;;
    esac
  done
  case "$place" in
${places.map(({ path, words }) => `    ${quoted(path)}) words=${quoted(words.map(({ word }) => word).join(' '))} ;;`).join('\n')}
  esac
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _${name} ${name}`,

  zsh: (name, places) => `#compdef ${name}
# Put this into ~/.zshrc, after compinit: eval "$(${name} completion zsh)"
_${name}() {
  local place=${name} word
  local -a found
  for word in "\${(@)words[2,CURRENT-1]}"; do
    case "$place $word" in
      ${patternsOf(places)}) place="$place $word" ;;
    esac
  done
  case "$place" in
${places.map(({ path, words }) => `    ${quoted(path)}) found=(${words.map(describedForZsh).join(' ')}) ;;`).join('\n')}
  esac
  _describe ${name} found || _files
}
compdef _${name} ${name}`,

  fish: (name, places) => `# Put this into ~/.config/fish/completions/${name}.fish
function __${name}_place
  set -l place ${name}
  set -l words (commandline -opc)
  set -e words[1]
  for word in $words
    switch "$place $word"
      case ${places.map(({ path }) => quoted(path)).join(' ')}
        set place "$place $word"
    end
  end
  echo $place
end
${places.flatMap((place) => place.words.map((word) => lineForFish(name, place, word))).join('\n')}`,
}

function patternsOf(places: readonly Place[]): string {
  return places.map(({ path }) => quoted(path)).join('|')
}

/** Colons end the word, unless they are escaped. */
function describedForZsh({ word, description }: Word): string {
  return quoted(`${word.replaceAll(':', '\\:')}:${description}`)
}

function lineForFish(name: string, { path }: Place, { word, description }: Word): string {
  const option = word.startsWith('--') ? `-l ${word.slice(2)}` : `-f -a ${word}`
  // Within quotes, fish knows backslashes.
  const text = description.replaceAll('\\', '\\\\').replaceAll("'", "\\'")
  return `complete -c ${name} -n 'test (__${name}_place) = "${path}"' ${option} -d '${text}'`
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`
}
