# The topics of an online shop, as Strimzi KafkaTopic resources: 75 topics, 732 partitions, three replicas each.
---
# Storefront: what people look at and click on.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: storefront.page-views
  labels:
    strimzi.io/cluster: shop
spec:
  # With the clicks the busiest topic of the shop: about 9,000 events a second on a Friday evening.
  partitions: 24
  replicas: 3
  config:
    retention.ms: 259200000
    compression.type: zstd
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: storefront.clicks
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 24
  replicas: 3
  config:
    retention.ms: 259200000
    compression.type: zstd
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: storefront.sessions
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 604800000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: storefront.searches
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 1209600000
    compression.type: lz4
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: storefront.recommendations-shown
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 604800000
    compression.type: lz4
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: storefront.ab-assignments
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    cleanup.policy: compact
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: storefront.consents
  labels:
    strimzi.io/cluster: shop
spec:
  # Proof of consent: never lost, never elected uncleanly.
  partitions: 6
  replicas: 3
  config:
    cleanup.policy: compact
    unclean.leader.election.enable: false
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: storefront.web-vitals
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 172800000
    compression.type: zstd
---
# Catalogue: products, prices, and how they are found.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: catalogue.products
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    cleanup.policy: compact
    max.message.bytes: 2097152
    min.compaction.lag.ms: 3600000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: catalogue.product-images
  labels:
    strimzi.io/cluster: shop
spec:
  # Thumbnails ride along, so messages are large.
  partitions: 6
  replicas: 3
  config:
    cleanup.policy: compact
    max.message.bytes: 5242880
    compression.type: uncompressed
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: catalogue.prices
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    cleanup.policy: compact
    min.cleanable.dirty.ratio: 0.1
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: catalogue.price-changes
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 7776000000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: catalogue.categories
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 3
  replicas: 3
  config:
    cleanup.policy: compact
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: catalogue.brands
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 3
  replicas: 3
  config:
    cleanup.policy: compact
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: catalogue.translations
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    cleanup.policy: compact
    max.message.bytes: 2097152
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: catalogue.reviews
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: -1
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: catalogue.review-moderation
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 3
  replicas: 3
  config:
    retention.ms: 2592000000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: catalogue.search-index-updates
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 172800000
    segment.bytes: 268435456
---
# Cart and checkout.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: cart.events
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 18
  replicas: 3
  config:
    retention.ms: 604800000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: cart.state
  labels:
    strimzi.io/cluster: shop
spec:
  # Carts nobody touched for a month are forgotten.
  partitions: 18
  replicas: 3
  config:
    cleanup.policy: compact,delete
    retention.ms: 2592000000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: cart.abandoned
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 1209600000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: checkout.started
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 1209600000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: checkout.completed
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 7776000000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: checkout.failures
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 2592000000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: checkout.vouchers-redeemed
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 31536000000
---
# Orders: the system of record. Everything downstream begins here.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: orders.commands
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 24
  replicas: 3
  config:
    retention.ms: 604800000
    unclean.leader.election.enable: false
    message.timestamp.type: LogAppendTime
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: orders.events
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 24
  replicas: 3
  config:
    retention.ms: -1
    unclean.leader.election.enable: false
    segment.bytes: 1073741824
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: orders.state
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 24
  replicas: 3
  config:
    cleanup.policy: compact
    unclean.leader.election.enable: false
    min.cleanable.dirty.ratio: 0.2
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: orders.returns
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 31536000000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: orders.cancellations
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 31536000000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: orders.subscriptions
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    cleanup.policy: compact
---
# Payments. Audited: nothing is deleted for seven years.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: payments.authorisations
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 18
  replicas: 3
  config:
    retention.ms: 220924800000
    unclean.leader.election.enable: false
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: payments.captures
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 18
  replicas: 3
  config:
    retention.ms: 220924800000
    unclean.leader.election.enable: false
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: payments.refunds
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 220924800000
    unclean.leader.election.enable: false
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: payments.chargebacks
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 3
  replicas: 3
  config:
    retention.ms: 220924800000
    unclean.leader.election.enable: false
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: payments.psp-webhooks
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 2592000000
    max.message.bytes: 1048576
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: payments.ledger
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: -1
    unclean.leader.election.enable: false
    message.timestamp.type: LogAppendTime
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: fraud.scores
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 7776000000
    compression.type: lz4
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: fraud.decisions
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 31536000000
---
# Stock and warehouses.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: inventory.movements
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 18
  replicas: 3
  config:
    retention.ms: 2592000000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: inventory.levels
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 18
  replicas: 3
  config:
    cleanup.policy: compact
    delete.retention.ms: 86400000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: inventory.reservations
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 172800000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: inventory.replenishment
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 2592000000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: warehouse.pick-tasks
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 604800000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: warehouse.pack-tasks
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 604800000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: warehouse.scanner-events
  labels:
    strimzi.io/cluster: shop
spec:
  # Handheld scanners; kept for a day, rolled every hour so that a day means a day.
  partitions: 12
  replicas: 3
  config:
    retention.ms: 86400000
    segment.ms: 3600000
    compression.type: lz4
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: warehouse.conveyor-telemetry
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 43200000
    segment.ms: 3600000
    retention.bytes: 2147483648
    compression.type: zstd
---
# Shipping.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: shipping.labels
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 7776000000
    max.message.bytes: 1048576
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: shipping.parcels
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 12
  replicas: 3
  config:
    cleanup.policy: compact
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: shipping.tracking-events
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 18
  replicas: 3
  config:
    retention.ms: 5184000000
    compression.type: lz4
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: shipping.carrier-webhooks
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 1209600000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: shipping.delivery-slots
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    cleanup.policy: compact
    max.compaction.lag.ms: 86400000
---
# Customers. Personal data: deletions must reach the disk, so compaction may not wait for long.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: customers.profiles
  labels:
    strimzi.io/cluster: shop
    data-class: personal
spec:
  partitions: 12
  replicas: 3
  config:
    cleanup.policy: compact
    max.compaction.lag.ms: 604800000
    delete.retention.ms: 86400000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: customers.addresses
  labels:
    strimzi.io/cluster: shop
    data-class: personal
spec:
  partitions: 12
  replicas: 3
  config:
    cleanup.policy: compact
    max.compaction.lag.ms: 604800000
    delete.retention.ms: 86400000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: customers.logins
  labels:
    strimzi.io/cluster: shop
    data-class: personal
spec:
  partitions: 12
  replicas: 3
  config:
    retention.ms: 2592000000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: customers.erasure-requests
  labels:
    strimzi.io/cluster: shop
    data-class: personal
spec:
  partitions: 3
  replicas: 3
  config:
    retention.ms: 94694400000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: loyalty.points
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: -1
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: loyalty.tiers
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 3
  replicas: 3
  config:
    cleanup.policy: compact
---
# Notifications and support.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: notifications.email-outbox
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 259200000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: notifications.push-outbox
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 86400000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: notifications.sms-outbox
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 3
  replicas: 3
  config:
    retention.ms: 86400000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: notifications.delivery-receipts
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 1209600000
    compression.type: lz4
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: support.tickets
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 3
  replicas: 3
  config:
    cleanup.policy: compact
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: support.chat-messages
  labels:
    strimzi.io/cluster: shop
    data-class: personal
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 7776000000
---
# Platform: change data capture, connectors, dead letters.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: cdc-shop-db-orders
  labels:
    strimzi.io/cluster: shop
spec:
  # Debezium names topics after tables; Kubernetes allows no underscores, so spec.topicName has the real name.
  topicName: cdc.shop-db.public.orders
  partitions: 6
  replicas: 3
  config:
    retention.ms: 604800000
    max.message.bytes: 2097152
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: cdc-shop-db-order-lines
  labels:
    strimzi.io/cluster: shop
spec:
  topicName: cdc.shop-db.public.order_lines
  partitions: 6
  replicas: 3
  config:
    retention.ms: 604800000
    max.message.bytes: 2097152
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: cdc-shop-db-customers
  labels:
    strimzi.io/cluster: shop
    data-class: personal
spec:
  topicName: cdc.shop-db.public.customers
  partitions: 6
  replicas: 3
  config:
    retention.ms: 604800000
    max.message.bytes: 2097152
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: cdc.schema-history
  labels:
    strimzi.io/cluster: shop
spec:
  # Debezium's schema history must have exactly one partition and keep everything.
  partitions: 1
  replicas: 3
  config:
    retention.ms: -1
    retention.bytes: -1
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: connect-configs
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 1
  replicas: 3
  config:
    cleanup.policy: compact
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: connect-offsets
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 25
  replicas: 3
  config:
    cleanup.policy: compact
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: connect-status
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 5
  replicas: 3
  config:
    cleanup.policy: compact
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: platform.audit-log
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 31536000000
    unclean.leader.election.enable: false
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: platform.feature-flags
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 1
  replicas: 3
  config:
    cleanup.policy: compact
    segment.bytes: 16777216
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: dead-letters
  labels:
    strimzi.io/cluster: shop
spec:
  partitions: 6
  replicas: 3
  config:
    retention.ms: 2592000000
    max.message.bytes: 5242880
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: dead-letters-payments
  labels:
    strimzi.io/cluster: shop
spec:
  # Older than Kubernetes, hence the name.
  topicName: DeadLetters_Payments
  partitions: 3
  replicas: 3
  config:
    retention.ms: 7776000000
    max.message.bytes: 1048576
