import { dirname, resolve } from 'node:path'
import { isProperties } from '../files/read-properties.ts'
import { configDocument, invalidConfig, readConfigFile } from './config-file.ts'
import { parseServerProperties, type ServerProperties } from './properties/server-properties.ts'
import { configSchema, findInconsistency, type Config } from './schema.ts'
import { suspectValues } from './suspect-values.ts'

interface TlsFiles {
  readonly certificate: string
  readonly key: string
  readonly authorities?: string | undefined
}

/** A valid config, and its likely mistakes with file and line. */
export interface CheckedConfig extends ServerProperties {
  readonly warnings: readonly string[]
  readonly isServerProperties: boolean
}

/**
 * Reads and validates the config file at `path`: YAML or a KRaft `server.properties`, of at most 1 MiB.
 * Relative paths in it are resolved against the file.
 *
 * @throws CONFIG_NOT_READABLE, CONFIG_INVALID (the message names the file and the line)
 */
export async function loadConfig(path: string): Promise<Config> {
  return loadCheckedConfig(path).config
}

/** {@link loadConfig}, with warnings. */
export function loadCheckedConfig(path: string): CheckedConfig {
  const { config, ...rest } = checkConfig(readConfigFile(path, '--config'), path)
  const fromFile = (other: string): string => resolve(dirname(path), other)
  const withTls = <Part extends { readonly tls?: TlsFiles | undefined }>(part: Part): Part => ({
    ...part,
    ...(part.tls && {
      tls: {
        ...part.tls,
        certificate: fromFile(part.tls.certificate),
        key: fromFile(part.tls.key),
        ...(part.tls.authorities && { authorities: fromFile(part.tls.authorities) }),
      },
    }),
  })
  const resolved = {
    ...withTls(config),
    dataDirectory: fromFile(config.dataDirectory),
    clientListeners: config.clientListeners.map(withTls),
    ...(config.kafka && { kafka: { ...config.kafka, listeners: config.kafka.listeners.map(withTls) } }),
  }
  return { ...rest, config: resolved }
}

/**
 * Validates the text of a config file and fills in the defaults. `name` is the file's name in error messages.
 *
 * @throws CONFIG_INVALID
 */
export function parseConfig(text: string, name: string): Config {
  return checkConfig(text, name).config
}

function checkConfig(text: string, name: string): CheckedConfig {
  if (isProperties(text))
    return { ...parseServerProperties(text, name), warnings: [], isServerProperties: true }
  const document = configDocument(text, name)
  const config = document.as(configSchema)
  const inconsistency = findInconsistency(config)
  if (inconsistency !== undefined) throw invalidConfig(document.at(inconsistency.path, inconsistency.what))
  const warnings = suspectValues(config).map(({ path, what }) => document.at(path, what))
  return { config, warnings, notices: [], topicDefaults: [], isServerProperties: false }
}
