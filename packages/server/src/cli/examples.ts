import type { Command } from 'commander'

/** One line for each command, as it may be typed. Tests see that each can be. */
export const examples: Readonly<Record<string, string>> = {
  dev: 'quorate dev --brokers 3 --data kafka-data',
  'random-uuid': 'quorate random-uuid',
  format: 'quorate format --config node.yaml --cluster-id shop',
  recover:
    'quorate recover --config node.yaml --reason "two disks lost" --as-single-voter --accept-data-loss',
  salvage: 'quorate salvage --config node.yaml --dry-run',
  start: 'quorate start --config node.yaml',
  'log dump': 'quorate log dump --directory data --verify',
  describe: 'quorate describe topics orders --bootstrap localhost:9093',
  watch: 'quorate watch --bootstrap localhost:9093',
  'topics list': 'quorate topics list --bootstrap localhost:9093',
  'topics create':
    'quorate topics create orders --partitions 6 --config retention.ms=86400000 --bootstrap localhost:9093',
  'topics delete': 'quorate topics delete orders --bootstrap localhost:9093',
  'topics grow': 'quorate topics grow orders --partitions 12 --bootstrap localhost:9093',
  'topics apply': 'quorate topics apply topics.yaml --dry-run --bootstrap localhost:9093',
  'groups list': 'quorate groups list --bootstrap localhost:9092',
  'groups describe': 'quorate groups describe billing --bootstrap localhost:9092',
  'configs describe': 'quorate configs describe topic orders --all --bootstrap localhost:9093',
  'configs set': 'quorate configs set topic orders retention.ms=86400000 --bootstrap localhost:9093',
  'configs unset': 'quorate configs unset cluster log.retention.hours --bootstrap localhost:9093',
  'features list': 'quorate features list --bootstrap localhost:9093',
  'features upgrade': 'quorate features upgrade metadata.version=27 --dry-run --bootstrap localhost:9093',
  'features downgrade': 'quorate features downgrade share.version=0 --bootstrap localhost:9093',
  'acls list': 'quorate acls list --topic orders --bootstrap localhost:9093',
  'acls add':
    'quorate acls add --allow-principal User:alice --consumer --topic orders --group billing --bootstrap localhost:9093',
  'acls remove': 'quorate acls remove --principal User:alice --topic orders --bootstrap localhost:9093',
  'users list': 'quorate users list --bootstrap localhost:9093',
  'users set': 'quorate users set alice --password-file secret.txt --bootstrap localhost:9093',
  'users remove': 'quorate users remove alice --bootstrap localhost:9093',
  'quotas list': 'quorate quotas list --user alice --bootstrap localhost:9093',
  'quotas set': 'quorate quotas set producer_byte_rate=1000000 --user alice --bootstrap localhost:9093',
  'quotas remove': 'quorate quotas remove producer_byte_rate --user alice --bootstrap localhost:9093',
  'balancer status': 'quorate balancer status --bootstrap localhost:9093',
  'balancer pause': 'quorate balancer pause --bootstrap localhost:9093',
  'balancer resume': 'quorate balancer resume --bootstrap localhost:9093',
  'balancer exempt': 'quorate balancer exempt orders --bootstrap localhost:9093',
  'brokers drain': 'quorate brokers drain 4 --wait --bootstrap localhost:9093',
  'brokers can-stop': 'quorate brokers can-stop 4 --bootstrap localhost:9093',
  'brokers unregister': 'quorate brokers unregister 4 --bootstrap localhost:9093',
  'quorum add-voter': 'quorate quorum add-voter 4 host4:9093 --bootstrap localhost:9093',
  'quorum remove-voter': 'quorate quorum remove-voter 2 --bootstrap localhost:9093',
  'quorum transfer': 'quorate quorum transfer 3 --bootstrap localhost:9093',
  producers: 'quorate producers --bootstrap localhost:9093',
  'elect-leaders': 'quorate elect-leaders --all-topic-partitions --bootstrap localhost:9093',
  'reassign list': 'quorate reassign list --bootstrap localhost:9093',
  'reassign plan': 'quorate reassign plan --bootstrap localhost:9093',
  'reassign start': 'quorate reassign start moves.json --bootstrap localhost:9093',
  'reassign cancel': 'quorate reassign cancel --bootstrap localhost:9093',
  'reassign verify': 'quorate reassign verify moves.json --bootstrap localhost:9093',
  'reassign wait': 'quorate reassign wait --bootstrap localhost:9093',
  dump: 'quorate dump data',
  events: 'quorate events --tag account:ann --since 2026-01-01 --follow --bootstrap localhost:7000',
  shell: 'quorate shell --path data ls /topics',
  backup: 'quorate backup metadata.backup --bootstrap localhost:9093',
  restore: 'quorate restore metadata.backup --config node.yaml',
  'kept-logs list': 'quorate kept-logs list --bootstrap localhost:9093',
  'kept-logs adopt': 'quorate kept-logs adopt --metadata data.old --bootstrap localhost:9093',
  'kept-logs remove': 'quorate kept-logs remove K0nhSs5RSLy39-FQstbAow --bootstrap localhost:9093',
  'store status': 'quorate store status --wait --bootstrap localhost:7001',
  'store rows': 'quorate store rows revenue --projection sales --key lamp --bootstrap localhost:7001',
  'store purge': 'quorate store purge --bootstrap localhost:7001',
  'store consumers list': 'quorate store consumers list --bootstrap localhost:7001',
  'store consumers replay':
    'quorate store consumers replay payments --offset 1042 --bootstrap localhost:7001',
  'store consumers discard':
    'quorate store consumers discard payments --offset 1042 --bootstrap localhost:7001',
  'store consumers skip': 'quorate store consumers skip payments --position 1041 --bootstrap localhost:7001',
  'store consumers seek':
    'quorate store consumers seek payments --position 1041 --to now --bootstrap localhost:7001',
  'store consumers pause': 'quorate store consumers pause payments --bootstrap localhost:7001',
  'store consumers resume': 'quorate store consumers resume payments --bootstrap localhost:7001',
  'store consumers remove': 'quorate store consumers remove payments --bootstrap localhost:7001',
  'store backup': 'quorate store backup shop.backup --bootstrap localhost:7001',
  'store verify': 'quorate store verify shop.backup',
  'store archive': 'quorate store archive --archive https://backups.s3.eu-west-1.amazonaws.com --folder shop',
  'store restore': 'quorate store restore shop.backup --definition shop.js#shop --path restored',
  'store recover': 'quorate store recover --path shop-1 --reason "two disks lost" --accept-data-loss',
  completion: 'quorate completion bash',
}

/** A command that does something, and the words that lead to it. */
export interface Leaf {
  readonly path: string
  readonly command: Command
}

/** All commands below `command` that do something. */
export function leavesOf(command: Command, path: readonly string[] = []): readonly Leaf[] {
  if (command.commands.length === 0) return [{ path: path.join(' '), command }]
  return command.commands.flatMap((inner) => leavesOf(inner, [...path, inner.name()]))
}

/** Has the help of each command end with its example. */
export function addExamples(program: Command): void {
  for (const { path, command } of leavesOf(program)) {
    const example = examples[path]
    if (example !== undefined) command.addHelpText('after', `\nExample:\n  ${example}`)
  }
}
