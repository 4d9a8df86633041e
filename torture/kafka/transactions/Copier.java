import module java.base;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * A member of a KIP-848 group that copies topics to "copies" in transactions, and prints what happens as "KIND TIME ITEM...".
 * Arguments: the bootstrap servers, a transactional id and the topics. Any input makes it leave the group.
 */
public class Copier implements ConsumerRebalanceListener {
    final KafkaConsumer<String, String> consumer = Remote.consumer(
        Map.of("group.id", "copiers", "group.protocol", "consumer", "max.poll.interval.ms", 30_000));
    KafkaProducer<String, String> producer;

    public static void main(String[] args) throws Exception {
        Remote.brokers = args[0];
        var copier = new Copier();
        copier.consumer.subscribe(List.of(args).subList(2, args.length), copier);
        while (System.in.available() == 0) {
            try {
                if (copier.producer == null) copier.recover(args[1]);
                copier.copy();
                copier.confirm();
            } catch (Exception error) {
                System.err.println(error + ", caused by " + error.getCause());
                if (copier.producer != null) copier.producer.close(Duration.ZERO);
                copier.producer = null;
            }
        }
        copier.consumer.close();
        System.exit(0);
    }

    /** A new producer ends the previous transaction, so the committed offsets are final. */
    void recover(String transactionalId) {
        producer = Remote.producer(transactionalId, 10_000);
        producer.initTransactions();
        var committed = consumer.committed(consumer.assignment());
        for (var partition : consumer.assignment())
            consumer.seek(partition, committed.get(partition) == null ? 0 : committed.get(partition).offset());
    }

    void copy() {
        var records = consumer.poll(Duration.ofMillis(200));
        if (records.nextOffsets().isEmpty()) return;
        for (var record : records) print("consumed", System.nanoTime(), List.of(record.value()));
        producer.beginTransaction();
        for (var record : records) producer.send(new ProducerRecord<>("copies", record.value(), record.value()));
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
        producer.commitTransaction();
        print("copied", System.nanoTime(), List.of());
    }

    /** The coordinator accepts a commit only from a current member. The partition is not one that the group consumes. */
    void confirm() {
        long time = System.nanoTime();
        try {
            consumer.commitSync(Map.of(new TopicPartition("copies", 0), new OffsetAndMetadata(0)), Duration.ofSeconds(1));
            if (consumer.groupMetadata().generationId() > 0) print("confirmed", time, List.of());
        } catch (KafkaException error) {
            System.err.println("not confirmed: " + error);
        }
    }

    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        print("assigned", System.nanoTime(), partitions);
    }

    /** Takes up to three heartbeats, in which a coordinator that does not wait would assign the partitions again. */
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(1_500_000_000L));
        confirm();
        onPartitionsLost(partitions);
    }

    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        print("released", System.nanoTime(), partitions);
    }

    static void print(String kind, long nanos, Collection<?> items) {
        IO.println(kind + " " + nanos / 1_000 + items.stream().map(item -> " " + item).collect(Collectors.joining()));
    }
}
