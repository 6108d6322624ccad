import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Reads `in`, writes each value to `out`, and commits both in one transaction: a worker of tests/system/clients/exactly_once. */
public class ExactlyOnceWorker {
  public static void main(String[] arguments) {
    String name = System.getenv("TRANSACTIONAL_ID");
    Properties common = new Properties();
    common.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    Properties writing = new Properties();
    writing.putAll(common);
    writing.put("transactional.id", name);
    writing.put("transaction.timeout.ms", "10000");
    writing.put("key.serializer", "org.apache.kafka.common.serialization.ByteArraySerializer");
    writing.put("value.serializer", "org.apache.kafka.common.serialization.ByteArraySerializer");
    Properties reading = new Properties();
    reading.putAll(common);
    reading.put("group.id", "workers");
    reading.put("isolation.level", "read_committed");
    reading.put("auto.offset.reset", "earliest");
    reading.put("enable.auto.commit", "false");
    reading.put("session.timeout.ms", "6000");
    reading.put("max.poll.records", "100");
    reading.put("key.deserializer", "org.apache.kafka.common.serialization.ByteArrayDeserializer");
    reading.put("value.deserializer", "org.apache.kafka.common.serialization.ByteArrayDeserializer");
    try (var producer = new KafkaProducer<byte[], byte[]>(writing); var consumer = new KafkaConsumer<byte[], byte[]>(reading)) {
      producer.initTransactions();
      consumer.subscribe(List.of("in"));
      while (true) {
        var records = consumer.poll(Duration.ofMillis(200));
        if (records.isEmpty()) continue;
        producer.beginTransaction();
        Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
        for (var record : records) {
          producer.send(new ProducerRecord<>("out", record.partition(), null, record.value()));
          positions.put(new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
        }
        producer.sendOffsetsToTransaction(positions, consumer.groupMetadata());
        producer.commitTransaction();
      }
    } catch (RuntimeException failure) {
      // Whoever takes over begins where the last transaction ended.
      System.err.println(name + ": " + failure);
      System.exit(1);
    }
  }
}
