"""Prints the committed values of a topic: reader.py BROKERS TOPIC PARTITIONS"""
import logging
import sys

from kafka import KafkaConsumer, TopicPartition

logging.basicConfig()
logging.getLogger("kafka.consumer.fetcher").setLevel(logging.DEBUG)
brokers, topic, partitions = sys.argv[1:]
consumer = KafkaConsumer(bootstrap_servers=brokers.split(","), auto_offset_reset="earliest", isolation_level="read_committed")
consumer.assign([TopicPartition(topic, partition) for partition in range(int(partitions))])
for record in consumer:
    print(record.value.decode(), flush=True)
