import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * For each input line "BROKERS TOPIC PRODUCERS MILLISECONDS", prints the committed transactions per second. A transaction has two
 * records of 256 bytes for each of three partitions. Any error ends the program.
 */
public class TransactionLoad {
    public static void main(String[] unused) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            String[] words = line.split(" ");
            System.out.println(measure(words[0], words[1], Integer.parseInt(words[2]), Long.parseLong(words[3])));
        }
    }

    static double measure(String brokers, String topic, int producers, long ms) throws Exception {
        var commits = new LongAdder();
        var isDone = new AtomicBoolean();
        // The first transactions of a producer open its connections.
        var connected = new CountDownLatch(producers);
        var threads = new ArrayList<Thread>();
        for (int index = 0; index < producers; index++) {
            int id = index;
            threads.add(new Thread(() -> {
                var config = Map.<String, Object>of("bootstrap.servers", brokers, "transactional.id", "bench-" + id);
                try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
                    producer.initTransactions();
                    int partitions = producer.partitionsFor(topic).size();
                    for (int count = 0; !isDone.get(); count++) {
                        producer.beginTransaction();
                        for (int record = 0; record < 6; record++)
                            producer.send(new ProducerRecord<>(topic, (id + count + record / 2) % partitions, null, new byte[256]));
                        // The client's sender checks for unsent batches before it takes the next request, so a commit can overtake them.
                        producer.flush();
                        producer.commitTransaction();
                        commits.increment();
                        if (count == 2) connected.countDown();
                    }
                }
            }));
        }
        threads.forEach(Thread::start);
        connected.await();
        long before = commits.sum(), start = System.nanoTime();
        Thread.sleep(ms);
        double rate = (commits.sum() - before) * 1e9 / (System.nanoTime() - start);
        isDone.set(true);
        for (var thread : threads) thread.join();
        return rate;
    }
}
