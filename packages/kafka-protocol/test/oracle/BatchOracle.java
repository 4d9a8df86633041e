import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.BufferSupplier;

/** Reads one batch in base64 from each line as the Java consumer does, and prints whether it could. */
public class BatchOracle {
  public static void main(String[] args) throws Exception {
    var lines = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = lines.readLine()) != null; ) {
      try {
        for (var batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Base64.getDecoder().decode(line))).batches()) {
          batch.ensureValid();
          try (var records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            records.forEachRemaining(record -> {});
          }
        }
        System.out.println(true);
      } catch (RuntimeException | Error failure) {
        System.out.println(false);
      }
    }
  }
}
