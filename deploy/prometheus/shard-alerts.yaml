# Alert rules for the servers of the package `shards`. See docs/sharded-operations.md.
# Each server exports `shardMetrics` itself, with or without the prefix quorate_. No controller sees these faults.
groups:
  - name: shards
    rules:
      - alert: ShardStorageHangs
        expr: '{__name__=~"(quorate_)?shard_held_replicas"} > 0'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'A call of the storage holds {{ $value }} replicas on {{ $labels.instance }}, and their shards may not serve. The log names them. Check the disk and the queries, and restart the server.'
      - alert: ShardStorageFailing
        # The gauge stays for a minute after the last error, so a change that is repeated for less than a minute does not fire it.
        expr: '{__name__=~"(quorate_)?shard_failing_replicas"} > 0'
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The storage of {{ $value }} replicas on {{ $labels.instance }} keeps throwing. The log has the error. Unless a client repeats a bad change or query, free or replace the disk, or stop the server.'
      - alert: ShardDiskFull
        expr: '{__name__=~"(quorate_)?shard_disk_full"} > 0'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Less than minFreeBytes is free on {{ $labels.instance }}, so its replicas leave their ISRs, or their shards refuse commands that put. Add space, or move replicas away.'
