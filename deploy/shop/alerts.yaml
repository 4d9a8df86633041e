# Alert rules for one store that is scraped as job="shop". See docs/production.md.
# A node that is cut off has old values, so the rules for consumers and the archive use only ready nodes.
groups:
  - name: store
    rules:
      - alert: StoreNodeDown
        expr: up{job="shop"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'Prometheus cannot scrape {{ $labels.instance }}. Check the process and its log.'
      - alert: StoreNotScraped
        expr: (sum(up{job="shop"}) or vector(0)) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus can scrape no node, so no other alert works. Run quorate store status. If the store is well, check the password and the certificate of the scrape.'
      - alert: StoreNodeNotReady
        expr: quorate_store_ready{job="shop"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is running but not ready. Run quorate store status.'
      - alert: StoreNoLeader
        # A ready node knows a leader, also one that Prometheus cannot scrape.
        expr: max(quorate_store_is_leader{job="shop"}) == 0 and max(quorate_store_ready{job="shop"}) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'No node leads, so nothing can be written. Run quorate store status.'
      - alert: StoreNoSpareVoter
        expr: min(quorate_store_spare_voters{job="shop"} and on (instance) quorate_store_ready{job="shop"} == 1) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Writes may stop if one more voter fails. quorate store status says why.'
      - alert: StoreProblem
        # Only causes.
        expr: quorate_store_root_problem{job="shop"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} reports {{ $labels.code }}. quorate store status has the message, and docs/reference/problems.md the remedy.'
      - alert: StoreCommandsFailing
        # The range has two samples even at the default interval of a minute. `for` is longer, so one failover does not fire it.
        expr: sum by (command) (rate(quorate_command_duration_ms_count{job="shop",outcome="failed"}[2m])) / sum by (command) (rate(quorate_command_duration_ms_count{job="shop"}[2m])) > 0.05
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: 'More than 5% of the calls of {{ $labels.command }} fail. Refusals do not count.'
      - alert: StoreConsumerLagging
        expr: max by (consumer) (quorate_consumer_lag_ms{job="shop"} and on (instance) quorate_store_ready{job="shop"} == 1) > 5 * 60 * 1000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The consumer {{ $labels.consumer }} is more than five minutes behind. Run quorate store consumers.'
      - alert: StoreConsumerPaused
        expr: max by (consumer) (quorate_consumer_paused{job="shop"} and on (instance) quorate_store_ready{job="shop"} == 1) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The consumer {{ $labels.consumer }} is paused. Repair the cause, and run quorate store consumers resume.'
      - alert: StoreEventsParked
        expr: max by (consumer) (quorate_consumer_parked_events{job="shop"} and on (instance) quorate_store_ready{job="shop"} == 1) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The consumer {{ $labels.consumer }} has {{ $value }} parked events. Replay or discard them.'
      - alert: StoreArchiveLagging
        expr: max(quorate_archive_lag_ms{job="shop"} and on (instance) quorate_store_ready{job="shop"} == 1) > 60 * 1000
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The archive lacks more than a minute of writes. Check the bucket and its credentials.'
