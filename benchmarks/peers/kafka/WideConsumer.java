// Writes and fetches one record of 100 bytes at a time: WideConsumer BROKER. The input "assign N" starts a consumer of N partitions,
// in topics of 100. "run MS" works for that long. Each prints the number of records, and the bytes that the consumer sent and received.

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

void main(String[] args) throws Exception {
    Map<String, Object> configs =
        Map.of("bootstrap.servers", args[0], "linger.ms", 0, "metadata.max.age.ms", 3_600_000, "default.api.timeout.ms", 600_000);
    var producer = new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer());
    KafkaConsumer<byte[], byte[]> consumer = null;
    for (var input = new Scanner(System.in); input.hasNext(); ) {
        boolean assigns = input.next().equals("assign");
        int amount = input.nextInt();
        if (assigns) {
            if (consumer != null) consumer.close();
            consumer = new KafkaConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            var partitions = IntStream.range(0, amount).mapToObj(at -> new TopicPartition("wide-" + at / 100, at % 100)).toList();
            consumer.assign(partitions);
            for (var partition : partitions) consumer.position(partition);
        }
        long endNanos = System.nanoTime() + (assigns ? 0 : amount * 1_000_000L);
        long bytes = bytesOf(consumer);
        int records = 0;
        do {
            producer.send(new ProducerRecord<>("wide-0", 0, null, new byte[100])).get();
            while (consumer.poll(Duration.ofSeconds(1)).isEmpty()) {}
            records++;
        } while (System.nanoTime() < endNanos);
        IO.println(records + " " + (bytesOf(consumer) - bytes));
    }
}

long bytesOf(KafkaConsumer<?, ?> consumer) {
    return consumer.metrics().values().stream()
        .filter(metric -> metric.metricName().group().equals("consumer-metrics"))
        .filter(metric -> metric.metricName().name().matches("(incoming|outgoing)-byte-total"))
        .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
        .sum();
}
