# Alert rules for the fleets of any store with a monitor. See docs/control-plane.md.
# A node that is cut off has old values, so the rules use only ready nodes. ../shop/alerts.yaml reports a store that has none.
groups:
  - name: fleets
    rules:
      - alert: FleetDown
        expr: >-
          max by (job, fleet) (quorate_fleet_unowned_units and on (job, instance) quorate_store_ready == 1) > 0
          and max by (job, fleet) (quorate_fleet_members{state="online"} and on (job, instance) quorate_store_ready == 1) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The fleet {{ $labels.fleet }} has no online member, and {{ $value }} units do not run. Check the workers and their logs.'
      - alert: FleetUnitsUnowned
        # Remove this rule if your placement lets units wait.
        expr: max by (job, fleet) (quorate_fleet_unowned_units and on (job, instance) quorate_store_ready == 1) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} units of the fleet {{ $labels.fleet }} have no owner. Check that a member is eligible for them.'
      - alert: FleetUnitsFailing
        expr: max by (job, fleet) (quorate_fleet_failing_units and on (job, instance) quorate_store_ready == 1) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The work of {{ $value }} units throws or is stuck. The table {{ $labels.fleet }}.failures has the errors.'
      - alert: FleetMembersDying
        # A worker that has died owns its units until its session ends, so a crash loop leaves none without an owner.
        expr: max by (job, fleet) (max_over_time(quorate_fleet_silent_members[2m]) and on (job, instance) quorate_store_ready == 1) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Members of the fleet {{ $labels.fleet }} keep missing their heartbeats. Look for workers in a crash loop.'
