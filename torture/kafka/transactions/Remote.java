import module java.base;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs input lines "ID OPERATION ARGUMENT..." concurrently with the Java client, and prints "ID ok RESULT..." or "ID error TEXT". */
public class Remote {
    static final Map<String, KafkaProducer<String, String>> producers = new ConcurrentHashMap<>();
    static String brokers;

    public static void main(String[] args) throws Exception {
        brokers = args[0];
        var threads = Executors.newCachedThreadPool();
        for (String line; (line = IO.readln()) != null; ) {
            String[] words = line.split(" ");
            threads.execute(() -> {
                try {
                    var result = run(words[1], Arrays.copyOfRange(words, 2, words.length));
                    IO.println(words[0] + " ok " + String.join(" ", result));
                } catch (Exception error) {
                    IO.println(words[0] + " error " + error.toString().replace('\n', ' '));
                }
            });
        }
        System.exit(0);
    }

    @SuppressWarnings("removal") // Only this constructor of ConsumerGroupMetadata commits offsets without a member.
    static List<String> run(String operation, String[] args) throws Exception {
        var producer = producers.get(args[0]);
        switch (operation) {
            case "open" -> {
                producers.put(args[0], producer(args[1], Integer.parseInt(args[2])));
                producers.get(args[0]).initTransactions();
            }
            case "begin" -> producer.beginTransaction();
            case "send" -> producer.send(new ProducerRecord<>(args[1], Integer.valueOf(args[2]), args[3], args[4])).get();
            case "offset" -> producer.sendOffsetsToTransaction(
                Map.of(new TopicPartition(args[2], 0), new OffsetAndMetadata(Long.parseLong(args[3]))),
                new ConsumerGroupMetadata(args[1]));
            case "commit" -> producer.commitTransaction();
            case "abort" -> producer.abortTransaction();
            // Without a timeout, the producer does not abort its transaction.
            case "close" -> producers.remove(args[0]).close(Duration.ZERO);
            case "ends" -> { return ends(args); }
            case "read" -> { return read(args); }
            default -> throw new IllegalArgumentException(operation);
        }
        return List.of();
    }

    /** "PARTITION:LAST_STABLE_OFFSET:HIGH_WATERMARK" for each partition. */
    static List<String> ends(String[] topics) {
        try (var committed = consumer(Map.of()); var all = consumer(Map.of("isolation.level", "read_uncommitted"))) {
            var partitions = partitionsOf(all, topics);
            var high = all.endOffsets(partitions);
            var stable = committed.endOffsets(partitions);
            return partitions.stream().map(one -> one + ":" + stable.get(one) + ":" + high.get(one)).toList();
        }
    }

    /** The values below the last stable offsets. */
    static List<String> read(String[] topics) {
        try (var consumer = consumer(Map.of())) {
            var partitions = partitionsOf(consumer, topics);
            consumer.assign(partitions);
            var ends = consumer.endOffsets(partitions);
            var values = new ArrayList<String>();
            long deadline = System.currentTimeMillis() + 60_000;
            while (partitions.stream().anyMatch(one -> consumer.position(one) < ends.get(one))) {
                if (System.currentTimeMillis() > deadline) throw new IllegalStateException("did not reach " + ends);
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }

    static List<TopicPartition> partitionsOf(KafkaConsumer<?, ?> consumer, String[] topics) {
        return Arrays.stream(topics)
            .flatMap(topic -> consumer.partitionsFor(topic).stream())
            .map(info -> new TopicPartition(info.topic(), info.partition()))
            .toList();
    }

    static KafkaProducer<String, String> producer(String transactionalId, int timeoutMs) {
        var config = config(Map.of(
            "transactional.id", transactionalId, "transaction.timeout.ms", timeoutMs,
            "linger.ms", 0, "max.block.ms", 10_000, "delivery.timeout.ms", 10_000));
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        var config = config(Map.of(
            "isolation.level", "read_committed", "auto.offset.reset", "earliest",
            "enable.auto.commit", false, "default.api.timeout.ms", 10_000));
        config.putAll(more);
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    static Map<String, Object> config(Map<String, Object> more) {
        var config = new HashMap<>(more);
        config.putAll(Map.of("bootstrap.servers", brokers, "request.timeout.ms", 4_000, "metadata.max.age.ms", 5_000));
        return config;
    }
}
