import { fileURLToPath } from 'node:url'
import t from 'tap'
import { stringify } from 'yaml'
import { parseTopics, readTopicsFile } from '../../src/topics/topics-file.ts'

function resource(body: string): string {
  return `apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\n${body}`
}

t.test('a file may hold many resources, one a document', (t) => {
  const text = [
    resource('metadata: { name: plain }\nspec: {}\n'),
    resource('metadata: { name: k8s-name }\nspec: { topicName: Real_Name, partitions: 12, replicas: 3 }\n'),
  ].join('---\n')
  t.strictSame(parseTopics(text, 'topics.yaml').topics, [
    { name: 'plain', configs: {} },
    { name: 'Real_Name', partitions: 12, replicationFactor: 3, configs: {} },
  ])
  t.end()
})

t.test('config values become text, whatever YAML made of them', (t) => {
  const text = resource(`metadata: { name: a }
spec:
  config:
    retention.ms: 604800000
    retention.bytes: -1
    min.cleanable.dirty.ratio: 0.01
    unclean.leader.election.enable: false
    cleanup.policy: compact,delete
    segment.bytes: "1073741824"
`)
  t.strictSame(parseTopics(text, 'topics.yaml').topics[0]?.configs, {
    'retention.ms': '604800000',
    'retention.bytes': '-1',
    'min.cleanable.dirty.ratio': '0.01',
    'unclean.leader.election.enable': 'false',
    'cleanup.policy': 'compact,delete',
    'segment.bytes': '1073741824',
  })
  t.end()
})

t.test('what Kubernetes adds around spec is let through, and empty documents are skipped', (t) => {
  const text = `---\n---\n${resource('metadata: { name: a, labels: { x: y }, uid: z }\nspec: {}\nstatus: { n: 1 }\n')}---\n`
  t.strictSame(parseTopics(text, 'topics.yaml').topics, [{ name: 'a', configs: {} }])
  t.end()
})

t.test('a list as kubectl prints it is read, and resources of other kinds are counted', (t) => {
  const text = `apiVersion: v1
items:
- apiVersion: kafka.strimzi.io/v1beta2
  kind: KafkaTopic
  metadata:
    annotations: { kubectl.kubernetes.io/last-applied-configuration: "{}" }
    creationTimestamp: "2026-01-12T09:30:00Z"
    finalizers: [strimzi.io/topic-operator]
    labels: { strimzi.io/cluster: shop }
    name: orders
    namespace: kafka
    resourceVersion: "4711"
  spec:
    config: { retention.ms: 604800000 }
    partitions: 12
    replicas: 3
  status:
    conditions: [{ status: "True", type: Ready }]
    observedGeneration: 1
    topicName: orders
- apiVersion: kafka.strimzi.io/v1beta2
  kind: KafkaUser
  metadata: { name: shop }
kind: List
metadata: { resourceVersion: "" }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: unrelated }
---
${resource('metadata: { name: payments }\nspec: {}\n')}`
  t.strictSame(parseTopics(text, 'topics.yaml'), {
    topics: [
      { name: 'orders', partitions: 12, replicationFactor: 3, configs: { 'retention.ms': '604800000' } },
      { name: 'payments', configs: {} },
    ],
    others: new Map([
      ['KafkaUser', 1],
      ['ConfigMap', 1],
    ]),
  })
  t.end()
})

t.test('both versions of the resource are read', (t) => {
  const text = 'apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: { name: a }\nspec: {}\n'
  t.equal(parseTopics(text, 'topics.yaml').topics.length, 1)
  t.end()
})

t.test('YAML is read as Helm and kubectl read it', async (t) => {
  const text = `apiVersion: kafka.strimzi.io/v1beta1
kind: KafkaTopic
metadata: { name: 2024, annotations: }
x-base: &base { partitions: 4, replicas: 3 }
spec:
  replicas: 2
  <<: *base
  topicName:
  config:
    cleanup.policy: [compact, delete]
    retention.ms: 604_800_000
    segment.ms: 6.048e+08
    preallocate: yes
    flush.ms:
---
${resource('metadata: { name: no }\nspec:\n  config:\n')}---
kind: Secret
data: { a: 1, a: !vault 2 }
`
  const configs = {
    'cleanup.policy': 'compact,delete',
    'retention.ms': '604800000',
    'segment.ms': '604800000',
    preallocate: 'true',
  }
  t.strictSame(parseTopics(text, 'topics.yaml'), {
    topics: [
      { name: '2024', partitions: 4, replicationFactor: 2, configs },
      { name: 'no', configs: {} },
    ],
    others: new Map([['Secret', 1]]),
  })
})

t.test('a list yields each item once, in every layout and at every length', async (t) => {
  const item = (i: number, spec: string): string =>
    `{ apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: { name: t${i} }, spec: ${spec} }`
  for (const length of [1, 2, 3, 4, 5, 6, 150]) {
    const items = Array.from({ length }, (_, i) => item(i, i === 0 ? '&own { <<: *head }' : '*own'))
    const head = 'x-head: &head { partitions: 7 }'
    const plain = items.map((_, i) => ({
      apiVersion: 'kafka.strimzi.io/v1',
      kind: 'KafkaTopic',
      metadata: { name: `t${i}` },
      spec: { partitions: 7 },
    }))
    for (const text of [
      `${head}\nitems:\n${items.map((one) => `# comment\n- ${one}\n`).join('')}kind: List\n`,
      `${head}\nkind: List\nitems:\n${items.map((one, i) => `  - &i${i}\n    ${one}\n\n`).join('')}`,
      `{ ${head}, kind: List, items: [${items.join(', ')},] }`,
      stringify({ items: plain, kind: 'List' }),
      JSON.stringify({ items: plain, kind: 'List' }),
      JSON.stringify({ items: plain, kind: 'List' }, undefined, '\t'),
    ])
      t.same(
        parseTopics(text, 'topics.yaml')
          .topics.map(({ name, partitions }) => `${name}/${partitions}`)
          .join(),
        items.map((_, i) => `t${i}/7`).join(),
      )
  }
})

t.test('unknown keys that cannot be mistakes are ignored and reported', async (t) => {
  const text = resource('metadata: { name: a, owner: shop }\nspec: {}\ndescription: Orders\n')
  const { topics, ignoredKeys } = parseTopics(text, 'topics.yaml')
  t.strictSame([topics, ignoredKeys], [[{ name: 'a', configs: {} }], ['metadata.owner', 'description']])
  for (const key of ['annotation', 'configs', 'retention.ms'])
    t.throws(() => parseTopics(text.replace('owner', key), 'topics.yaml'), /unknown key/, key)
})

const first = resource('metadata: { name: a }\nspec: {}\n')
const refusals: readonly (readonly [what: string, text: string, message: RegExp])[] = [
  [
    'a document without a kind, with document and line',
    `${first}---\nname: b\n`,
    /^topics\.yaml:6: document 2: "kind": /,
  ],
  [
    'a misspelt key in a list',
    'kind: List\nitems:\n- apiVersion: kafka.strimzi.io/v1\n  kind: KafkaTopic\n  metadata: { name: a }\n' +
      '  spec:\n    partition: 3\n',
    /^topics\.yaml:7: document 1: unknown key "items\.0\.spec\.partition"; did you mean "partitions"\?$/,
  ],
  [
    'other kinds only',
    'apiVersion: kafka.strimzi.io/v1\nkind: KafkaUser\nmetadata: { name: b }\n',
    /^topics\.yaml: the file contains no KafkaTopic$/,
  ],
  [
    'an older version of the resource',
    first.replace('v1beta2', 'v1alpha1'),
    /^topics\.yaml:1: document 1: "apiVersion": /,
  ],
  [
    'a misspelt key in spec',
    first.replace('{}', '{ partition: 3 }'),
    /^topics\.yaml:4: document 1: unknown key "spec\.partition"; did you mean "partitions"\?$/,
  ],
  ['no name', first.replace('name: a', 'labels: {}'), /^topics\.yaml:3: document 1: "metadata\.name": /],
  ['zero partitions', first.replace('{}', '{ partitions: 0 }'), /document 1: "spec\.partitions": /],
  [
    'a config that is a map',
    first.replace('{}', '{ config: { cleanup.policy: { a: b } } }'),
    /document 1: "spec\.config\.cleanup\.policy": /,
  ],
  [
    'a topic that occurs twice',
    `${first}---\n${first}`,
    /^topics\.yaml:6: document 2: the topic "a" is defined twice$/,
  ],
  ['broken YAML', `${first}---\nkind: [`, /^topics\.yaml:6: document 2: /],
  [
    'a kind that Strimzi lacks',
    `${first}---\n${first.replace('KafkaTopic', 'Kafkatopic')}`,
    /:7: document 2: Strimzi has no kind "Kafkatopic"; did you mean "KafkaTopic"/,
  ],
  ['config beside spec', `${first}config: { retention.ms: -1 }\n`, /:5: document 1: unknown key "config"/],
  [
    'topicName under metadata',
    first.replace('name: a', 'name: a, topicName: b'),
    /:3: .*unknown key "metadata.topicName"/,
  ],
  [
    'a misspelt annotation',
    first.replace('name: a', 'name: a, annotations: { strimzi.io/manged: "false" }'),
    /:3: .*no effect/,
  ],
  [
    'an annotation among the labels',
    first.replace('name: a', 'name: a, labels: { strimzi.io/managed: "false" }'),
    /:3: .*no effect/,
  ],
  [
    'an annotation that is not true or false',
    first.replace('name: a', 'name: a, annotations: { strimzi.io/managed: no }'),
    /:3: .*"true"/,
  ],
  ['a missing --- before another resource', `${first}apiVersion: v1\nkind: Secret\n`, /:6: .*is --- missing/],
  [
    'a duplicate key in a topic',
    first.replace('{}', '{ replicas: 1, replicas: 2 }'),
    /:4: .*"replicas" occurs twice/,
  ],
  ['a duplicate items key', 'kind: List\nitems: []\nitems: []\n', /:3: .*"items" occurs twice/],
  ['an undefined alias', first.replace('{}', '*usual'), /:4: document 1: the alias/],
  ['a number that may be octal', first.replace('{}', '{ partitions: 010 }'), /:4: .*leading zero/],
  [
    'a config that may be octal',
    first.replace('{}', '{ config: { segment.ms: 0100 } }'),
    /:4: .*leading zero/,
  ],
  [
    'an unrendered template',
    first.replace('{}', '{ partitions: {{ .Values.count }} }'),
    /:4: .*render templates/,
  ],
  ['deep nesting', `${first}status: ${'['.repeat(200)}`, /:5: .*nested/],
  [
    'aliases that expand exponentially',
    Array.from({ length: 30 }, (_, i) => `a${i}: &a${i} [${i === 0 ? 1 : `*a${i - 1}, *a${i - 1}`}]`).join(
      '\n',
    ),
    /expand to more than/,
  ],
  ['an empty file', '', /^topics\.yaml: the file contains no KafkaTopic$/],
]

for (const [what, text, message] of refusals) {
  t.test(`a topics file is refused for ${what}`, (t) => {
    t.throws(() => parseTopics(text, 'topics.yaml'), { code: 'TOPICS_FILE_INVALID', message })
    t.end()
  })
}

t.test('a file that cannot be read is an error that names it', async (t) => {
  await t.rejects(readTopicsFile('/nowhere.yaml'), {
    code: 'TOPICS_FILE_NOT_READABLE',
    message: /nowhere.*ENOENT/,
  })
})

t.test("the quickstart's list is a whole shop", async (t) => {
  const path = fileURLToPath(new URL('../../../../examples/quickstart/topics.yaml', import.meta.url))
  const { topics } = await readTopicsFile(path)
  t.ok(topics.length >= 60, `${topics.length} topics`)
  const partitions = topics.reduce((sum, topic) => sum + (topic.partitions ?? 0), 0)
  t.ok(partitions >= 600, `${partitions} partitions`)
  t.ok(topics.every((topic) => topic.replicationFactor === 3))
})
