// Reads one batch in base64 from each line as the Java consumer does, and prints whether it could.

import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.BufferSupplier;

void main() {
  for (String line; (line = IO.readln()) != null; ) {
    try {
      for (var batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Base64.getDecoder().decode(line))).batches()) {
        batch.ensureValid();
        try (var records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
          records.forEachRemaining(_ -> {});
        }
      }
      IO.println(true);
    } catch (RuntimeException | Error _) {
      IO.println(false);
    }
  }
}
