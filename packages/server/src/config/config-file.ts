import { dirname } from 'node:path'
import { ServerError } from '../errors.ts'
import { isProperties } from '../files/read-properties.ts'
import { mebibyte, readText } from '../files/read-text.ts'
import { readYaml, type YamlPart } from '../files/read-yaml.ts'
import { expandReferences } from './references.ts'

/** Reads the config file that the flag `option` names. @throws CONFIG_NOT_READABLE, CONFIG_INVALID */
export function readConfigFile(path: string, option: string): string {
  // The content may have a password.
  const isContent = /\n|: |":|=/.test(path)
  return readText(path, {
    maxBytes: mebibyte,
    invalid: invalidConfig,
    unreadable: (what, options) =>
      new ServerError(
        'CONFIG_NOT_READABLE',
        isContent
          ? `the config file cannot be read; ${option} takes a path, and not the content`
          : `the config file ${what}`,
        `Pass a readable file to ${option}`,
        isContent ? {} : options,
      ),
  })
}

/** The single YAML document of a config file, with references expanded. `name` is its path. @throws CONFIG_INVALID */
export function configDocument(text: string, name: string): YamlPart {
  if (isProperties(text))
    throw new ServerError(
      'CONFIG_INVALID',
      `${name} is a properties file (key=value), but YAML (key: value) is expected`,
      'Convert it; docs/reference/configuration.md lists the keys',
    )
  const expand = (value: string): string => expandReferences(value, dirname(name))
  const [document, second] = readYaml(text, { name, invalid: invalidConfig, expand })
  if (document === undefined) throw invalidConfig(`${name}:1: the file is empty`)
  if (second !== undefined)
    throw invalidConfig(second.at([], 'a config file must have only one YAML document'))
  return document
}

/** The error for a config file with invalid content. */
export function invalidConfig(what: string): ServerError {
  return new ServerError(
    'CONFIG_INVALID',
    what,
    'Correct the file; docs/reference/configuration.md lists every key',
  )
}
