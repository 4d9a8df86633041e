import { isAlias, isMap, isNode, isScalar, isSeq, type Scalar, type YAMLMap, type YAMLSeq } from 'yaml'
import { encodingFault } from './read-text.ts'

/** Something wrong at a character offset of a text. `what` never quotes a value, which could be a secret. */
export interface Fault {
  readonly offset: number
  readonly what: string
}

/** A YAML value with its position. Aliases and merge keys are resolved. */
export interface YamlValue {
  readonly offset: number
  /** Plain data. */
  readonly data: unknown
  /** An unquoted scalar as it was written, for places that expect a string. */
  readonly text?: string
  /** The number that an unquoted reference has supplied as text, for places that expect a number. */
  readonly number?: number
  /** The entries of a map or list; `offset` is that of the key. */
  readonly children?: ReadonlyMap<PropertyKey, { readonly offset: number; readonly value: YamlValue }>
  /** The first fault inside it. It counts only if the value is used: Helm prints duplicate keys, for example. */
  readonly fault?: Fault | undefined
  /** Roughly the number of nodes, with aliases expanded. */
  readonly weight: number
}

/** How scalars are read. */
export interface YamlDialect {
  /** Read as kubectl does: a key without a value is absent, and `010` may be octal. */
  readonly kubernetes?: boolean
  /** Expands references in a string. Its errors are reported with the line. */
  readonly expand?: (text: string) => string
}

/** The data of a number such as `010`, which is 8 to Helm and kubectl and 10 in YAML 1.2. It fits no schema. */
export const ambiguousNumber = Symbol('ambiguous number')

/** Limits what aliases can add to a file, and the memory that anchors hold. */
const maxAliasWeight = 5_000_000
const anchorCost = 10
const booleans = /^(?:(y|Y|yes|Yes|YES|on|On|ON)|n|N|no|No|NO|off|Off|OFF)$/
const decimal = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i
const quote = 'put the value in quotes if it is text'

type Children = Map<PropertyKey, { readonly offset: number; readonly value: YamlValue }>

/** Converts parsed nodes to values. It keeps the anchors of a document, so a long list can be converted item by item. */
export class YamlValues {
  readonly #dialect: YamlDialect
  readonly #fail: (fault: Fault) => Error
  readonly #anchors = new Map<string, YamlValue>()
  #aliasWeight = 0

  constructor(dialect: YamlDialect, fail: (fault: Fault) => Error) {
    this.#dialect = dialect
    this.#fail = fail
  }

  /** Forgets the anchors. */
  endDocument(): void {
    this.#anchors.clear()
  }

  /** @param fallback - the offset of a node that is absent */
  of(node: unknown, fallback: number): YamlValue {
    if (!isNode(node)) return { offset: fallback, data: null, weight: 1 }
    const offset = node.range?.[0] ?? fallback
    if (isAlias(node)) {
      const target = this.#anchors.get(node.source)
      if (target === undefined)
        throw this.#fail({ offset, what: `the alias (*) has no anchor before it; ${quote}` })
      this.#spend(target.weight, offset)
      return target
    }
    let value: YamlValue = { offset, data: null, weight: 1 }
    if (isScalar(node)) value = this.#scalar(node, offset)
    else if (isMap(node)) value = this.#map(node, offset)
    else if (isSeq(node)) value = this.#list(node, offset)
    if (node.tag !== undefined && !/^tag:yaml\.org,2002:(?:str|int|float|bool|null|map|seq)$/.test(node.tag))
      value = { ...value, fault: { offset, what: `the tag (!) is not supported; ${quote}` } }
    // The keys before a long list are converted twice. The second time must not undo a later definition.
    if (node.anchor !== undefined && (this.#anchors.get(node.anchor)?.offset ?? -1) < offset) {
      this.#spend(value.weight * anchorCost, offset)
      this.#anchors.set(node.anchor, value)
    }
    return value
  }

  #spend(weight: number, offset: number): void {
    this.#aliasWeight += weight
    if (this.#aliasWeight > maxAliasWeight)
      throw this.#fail({ offset, what: `anchors and aliases expand to more than ${maxAliasWeight} values` })
  }

  #scalar(node: Scalar, offset: number): YamlValue {
    const source = node.source ?? ''
    const isPlain = node.type === 'PLAIN' && node.tag === undefined
    const text = typeof node.value === 'string' ? this.#expand(node.value, offset) : source
    const what = encodingFault(text)
    const rest = {
      offset,
      weight: 1 + (text.length >> 5),
      fault: what === undefined ? what : { offset, what },
    }
    if (typeof node.value === 'string' && text !== node.value) {
      const isTyped = isPlain && /^(?:0|[1-9]\d{0,14}|true|false)$/.test(text)
      const number = isPlain && decimal.test(text) && { number: Number(text) }
      return { ...rest, text, ...number, data: isTyped ? JSON.parse(text) : text }
    }
    return isPlain
      ? { ...rest, text, data: this.#plain(text, node.value) }
      : { ...rest, data: exact(node.value) }
  }

  #expand(text: string, offset: number): string {
    try {
      return this.#dialect.expand?.(text) ?? text
    } catch (error) {
      throw this.#fail({ offset, what: (error as Error).message })
    }
  }

  /** Adds the forms of YAML 1.1 that Helm and kubectl read. */
  #plain(text: string, parsed: unknown): unknown {
    if (this.#dialect.kubernetes === true && /^[-+]?0+[1-7][0-7]+$/.test(text)) return ambiguousNumber
    if (typeof parsed !== 'string') return exact(parsed)
    if (/^[-+]?[1-9]\d*(?:_\d+)+$/.test(text)) return exact(BigInt(text.replaceAll('_', '')))
    const boolean = booleans.exec(text)
    return boolean === null ? parsed : boolean[1] !== undefined
  }

  #list(node: YAMLSeq, offset: number): YamlValue {
    const items = node.items.map((item) => this.of(item, offset))
    return {
      offset,
      data: items.map(({ data }) => data),
      children: new Map(items.map((value, index) => [index, { offset: value.offset, value }])),
      fault: items.find(({ fault }) => fault !== undefined)?.fault,
      weight: items.reduce((sum, { weight }) => sum + weight, 1),
    }
  }

  #map(node: YAMLMap, offset: number): YamlValue {
    const children: Children = new Map()
    const own = new Set<string>()
    let fault: Fault | undefined
    let weight = 1
    for (const pair of node.items) {
      const at = (isNode(pair.key) ? pair.key.range?.[0] : undefined) ?? offset
      const key = isScalar(pair.key) ? String(pair.key.source) : undefined
      const value = this.of(pair.value, at)
      weight += 1 + value.weight
      fault ??= value.fault
      if (key === undefined) fault ??= { offset: at, what: 'a key must be text; render templates first' }
      else if (key === '<<') fault = merge(children, value, at) ?? fault
      else {
        if (own.has(key)) {
          const twice = { offset: at, what: `${keyText(key, value)} occurs twice in one map` }
          // Two resources without `---` between them: the first would silently disappear.
          if (key === 'kind' && own.has('apiVersion'))
            throw this.#fail({ ...twice, what: `${twice.what}; is --- missing?` })
          fault ??= twice
        }
        own.add(key)
        children.set(key, { offset: at, value })
      }
    }
    const entries = [...children].filter(
      ([, { value }]) => value.data !== null || this.#dialect.kubernetes !== true,
    )
    const data = Object.fromEntries(entries.map(([key, { value }]) => [key, value.data]))
    return { offset, data, children, fault, weight }
  }
}

/** Names a key, unless it may be part of a mistyped secret, as in `{ password: ab,cd }` or `password=ab: cd`. */
export function keyText(key: string, value: YamlValue | undefined, shown = key): string {
  return /^[\w./-]{1,80}$/.test(key) && value?.data !== null ? `key "${shown}"` : 'key'
}

/** Keys that the map has already take precedence, as do earlier maps of a list. */
function merge(children: Children, value: YamlValue, offset: number): Fault | undefined {
  const maps = Array.isArray(value.data) ? Array.from(value.children!.values(), (one) => one.value) : [value]
  for (const map of maps) {
    if (map.children === undefined || Array.isArray(map.data))
      return { offset, what: 'the merge key << needs a map or a list of maps' }
    for (const [key, child] of map.children) children.getOrInsert(key, child)
  }
  return undefined
}

/** Kafka has 64-bit integers: those that a JavaScript number cannot hold become strings. */
function exact(value: unknown): unknown {
  if (typeof value !== 'bigint') return value
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
}
