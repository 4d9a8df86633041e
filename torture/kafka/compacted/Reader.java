// Reads partition 0 of a topic up to its last offset, and prints "offset key value" for each record: Reader BROKER TOPIC LAST_OFFSET

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

void main(String[] args) {
  Map<String, Object> configs = Map.of("bootstrap.servers", args[0], "auto.offset.reset", "earliest");
  var partition = new TopicPartition(args[1], 0);
  try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
    consumer.assign(List.of(partition));
    while (consumer.position(partition) <= Long.parseLong(args[2]))
      for (var record : consumer.poll(Duration.ofMillis(100)))
        IO.println(record.offset() + " " + record.key() + " " + (record.value() == null ? "" : record.value()));
  }
}
