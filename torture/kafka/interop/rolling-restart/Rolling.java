// Prints each value that it has committed or read: Rolling write|read BROKERS TOPIC PARTITIONS

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

void main(String[] args) throws Exception {
  if (args[0].equals("write")) write(args[1], args[2], Integer.parseInt(args[3]));
  else read(args[1], args[2], Integer.parseInt(args[3]));
}

/** Writes to one partition after the other until there is input, and aborts every fifth transaction. */
void write(String brokers, String topic, int partitions) throws Exception {
  Map<String, Object> configs =
      Map.of("bootstrap.servers", brokers, "transactional.id", topic, "transaction.timeout.ms", 600_000, "max.block.ms", 300_000);
  try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
    producer.initTransactions();
    for (int number = 0; System.in.available() == 0; number++) {
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, number % partitions, null, String.valueOf(number))).get();
      if (number % 5 == 4) producer.abortTransaction();
      else {
        producer.commitTransaction();
        IO.println(number);
      }
      Thread.sleep(100);
    }
  }
}

void read(String brokers, String topic, int partitions) {
  Map<String, Object> configs = Map.of("bootstrap.servers", brokers, "auto.offset.reset", "earliest", "isolation.level", "read_committed");
  try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
    consumer.assign(IntStream.range(0, partitions).mapToObj(partition -> new TopicPartition(topic, partition)).toList());
    while (true) for (var record : consumer.poll(Duration.ofSeconds(1))) IO.println(record.value());
  }
}
