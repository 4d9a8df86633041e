import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * Apache Kafka's side of metadata/fold-process.ts, with the same image, changes and statistic. Its argument is the number of
 * partitions of a topic; it prints a line of JSON.
 */
public class KafkaFold {
  private static final int PARTITIONS = 100_000;
  private static final int CHANGES_PER_TURN = 10_000;
  /** More than ours, because the JIT compiler takes longer. */
  private static final int WARM_UP_TURNS = 30;
  private static final int MEASURED_TURNS = 5;

  private static MetadataImage image;
  private static Uuid[] ids;
  private static int written;
  private static int published;

  public static void main(String[] arguments) {
    ids = new Uuid[PARTITIONS / Integer.parseInt(arguments[0])];
    Arrays.setAll(ids, i -> Uuid.randomUuid());
    List<Integer> replicas = List.of(1, 2, 3);
    List<Uuid> directories = List.of(Uuid.randomUuid(), Uuid.randomUuid(), Uuid.randomUuid());
    MetadataDelta delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    short level = MetadataVersion.latestProduction().featureLevel();
    delta.replay(new FeatureLevelRecord().setName("metadata.version").setFeatureLevel(level));
    for (int topic = 0; topic < ids.length; topic++) {
      delta.replay(new TopicRecord().setName("topic-" + topic).setTopicId(ids[topic]));
      for (int partition = 0; partition < PARTITIONS / ids.length; partition++)
        delta.replay(new PartitionRecord().setTopicId(ids[topic]).setPartitionId(partition).setReplicas(replicas)
            .setIsr(replicas).setLeader(1).setLeaderEpoch(0).setPartitionEpoch(0).setDirectories(directories));
    }
    image = delta.apply(new MetadataProvenance(1, 1, 1, true));
    double one = cost(1);
    double hundred = cost(100);
    if (published != written) throw new IllegalStateException(published + " of " + written + " changes were local");
    System.out.println(String.format(Locale.ROOT, "{\"one IsrChange\":%f,\"100 at once\":%f}", one, hundred));
  }

  /** Microseconds of CPU, in all threads, for one fold of `count` changes: the median of several turns. */
  private static double cost(int count) {
    double[] costs = new double[WARM_UP_TURNS + MEASURED_TURNS];
    int calls = CHANGES_PER_TURN / count;
    for (int turn = 0; turn < costs.length; turn++) {
      // The JVM counts CPU time in steps of 10 ms, so a measured turn is longer.
      int repeats = turn < WARM_UP_TURNS ? 1 : 10;
      long start = processorNanos();
      for (int call = 0; call < repeats * calls; call++) foldAndApply(count);
      costs[turn] = (processorNanos() - start) / 1e3 / (repeats * calls);
    }
    Arrays.sort(costs, WARM_UP_TURNS, costs.length);
    return costs[WARM_UP_TURNS + MEASURED_TURNS / 2];
  }

  private static void foldAndApply(int count) {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
    for (int i = 0; i < count; i++) {
      int partition = (++written / ids.length) % (PARTITIONS / ids.length);
      delta.replay(new PartitionChangeRecord().setTopicId(ids[written % ids.length]).setPartitionId(partition)
          .setIsr(List.of(1, 2)));
    }
    image = delta.apply(new MetadataProvenance(written + 1, 1, 1, true));
    published += delta.topicsDelta().localChanges(1).leaders().size();
  }

  private static long processorNanos() {
    return ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
  }
}
