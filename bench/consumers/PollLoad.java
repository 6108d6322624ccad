import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A producer at a fixed rate and a consumer group: BOOTSTRAP TOPIC PARTITIONS CONSUMERS RATE auto|async.
 * `auto` uses auto-commit, and `async` calls commitAsync after every poll that returns records. Once every consumer has received
 * a record, each line on standard input prints the counters as JSON. Exits at the end of standard input.
 */
public class PollLoad {
  private static final int RECORD_BYTES = 1024;
  private static final AtomicLong RECORDS = new AtomicLong();
  private static final AtomicLong COMMITS = new AtomicLong();
  private static final AtomicLong ERRORS = new AtomicLong();

  public static void main(String[] arguments) throws Exception {
    String servers = arguments[0];
    String topic = arguments[1];
    int partitions = Integer.parseInt(arguments[2]);
    int consumers = Integer.parseInt(arguments[3]);
    double rate = Double.parseDouble(arguments[4]);
    boolean isAsync = arguments[5].equals("async");
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    var receiving = new CountDownLatch(consumers);
    new Thread(() -> produce(servers, topic, partitions, rate)).start();
    for (int i = 0; i < consumers; i++) new Thread(() -> consume(servers, topic, isAsync, receiving)).start();
    var input = new BufferedReader(new InputStreamReader(System.in));
    while (input.readLine() != null) {
      receiving.await();
      System.out.println("{\"records\": " + RECORDS + ", \"commits\": " + COMMITS + ", \"errors\": " + ERRORS + "}");
    }
    Runtime.getRuntime().halt(0);
  }

  private static void produce(String servers, String topic, int partitions, double rate) {
    Properties config = new Properties();
    config.put("bootstrap.servers", servers);
    config.put("linger.ms", "1");
    byte[] value = new byte[RECORD_BYTES];
    try (var producer = new KafkaProducer<byte[], byte[]>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.partitionsFor(topic);
      long start = System.nanoTime();
      for (long sent = 0; ; sent++) {
        long due = start + (long) (sent * 1e9 / rate);
        while (System.nanoTime() < due) LockSupport.parkNanos(due - System.nanoTime());
        producer.send(new ProducerRecord<byte[], byte[]>(topic, (int) (sent % partitions), null, value), (metadata, error) -> {
          if (error != null) ERRORS.incrementAndGet();
        });
      }
    }
  }

  private static void consume(String servers, String topic, boolean isAsync, CountDownLatch receiving) {
    Properties config = new Properties();
    config.put("bootstrap.servers", servers);
    config.put("group.id", topic + (isAsync ? "-async" : "-auto"));
    config.put("enable.auto.commit", String.valueOf(!isAsync));
    try (var consumer = new KafkaConsumer<byte[], byte[]>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic));
      for (boolean isFirst = true; ; ) {
        var records = consumer.poll(Duration.ofMillis(100));
        if (records.isEmpty()) continue;
        if (isFirst) receiving.countDown();
        isFirst = false;
        RECORDS.addAndGet(records.count());
        if (!isAsync) continue;
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (var record : records) {
          offsets.put(new TopicPartition(topic, record.partition()), new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), ""));
        }
        consumer.commitAsync(offsets, (committed, error) -> (error == null ? COMMITS : ERRORS).incrementAndGet());
      }
    }
  }
}
