import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Producers that share a fixed rate, and a consumer group:
 * TOPIC PARTITIONS PRODUCERS CONSUMERS RATE auto|async round-robin|default|keyed CLIENT_KEY=VALUE...
 *
 * `auto` uses auto-commit, and `async` calls commitAsync after every poll that returns records.
 * `round-robin` sends each record to the next partition, and `default` leaves the choice to the producer's partitioner.
 * Both use linger.ms=1 and no key. `keyed` gives each record another key, and keeps the producer's default settings.
 *
 * Once every consumer has received a record, each line on standard input prints JSON with the counters and with the latencies
 * since the previous line. Exits at the end of standard input.
 */
public class PollLoad {
  private static final int RECORD_BYTES = 1024;
  private static final AtomicLong RECORDS = new AtomicLong();
  private static final AtomicLong COMMITS = new AtomicLong();
  private static final AtomicLong ERRORS = new AtomicLong();
  private static final Latencies PUBLISH = new Latencies();
  private static final Latencies END_TO_END = new Latencies();
  private static final Properties CLIENT_CONFIG = new Properties();

  public static void main(String[] arguments) throws Exception {
    String topic = arguments[0];
    int partitions = Integer.parseInt(arguments[1]);
    int producers = Integer.parseInt(arguments[2]);
    int consumers = Integer.parseInt(arguments[3]);
    double rate = Double.parseDouble(arguments[4]);
    boolean isAsync = arguments[5].equals("async");
    String partitioning = arguments[6];
    for (String setting : Arrays.copyOfRange(arguments, 7, arguments.length)) {
      String[] keyAndValue = setting.split("=", 2);
      CLIENT_CONFIG.put(keyAndValue[0], keyAndValue[1]);
    }
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    var receiving = new CountDownLatch(consumers);
    long origin = System.nanoTime();
    for (int i = 0; i < producers; i++) {
      long phase = origin + (long) (i * 1e9 / rate);
      new Thread(() -> produce(topic, partitions, partitioning, producers * 1e9 / rate, phase)).start();
    }
    for (int i = 0; i < consumers; i++) new Thread(() -> consume(topic, isAsync, receiving)).start();
    var input = new BufferedReader(new InputStreamReader(System.in));
    while (input.readLine() != null) {
      receiving.await();
      double cpuSeconds = ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
      System.out.println("{\"seconds\": " + (System.nanoTime() - origin) / 1e9 + ", \"cpu_seconds\": " + cpuSeconds
          + ", \"records\": " + RECORDS + ", \"commits\": " + COMMITS + ", \"errors\": " + ERRORS
          + ", " + PUBLISH.drain("publish") + ", " + END_TO_END.drain("end_to_end") + "}");
    }
    Runtime.getRuntime().halt(0);
  }

  /** Sends at `phase` plus multiples of `intervalNs`, so that the producers are evenly staggered in every run. */
  private static void produce(String topic, int partitions, String partitioning, double intervalNs, long phase) {
    Properties config = new Properties();
    config.putAll(CLIENT_CONFIG);
    boolean isRoundRobin = partitioning.equals("round-robin");
    boolean isKeyed = partitioning.equals("keyed");
    if (!isKeyed) config.putAll(Map.of("acks", "all", "linger.ms", "1"));
    byte[] value = new byte[RECORD_BYTES];
    try (var producer = new KafkaProducer<byte[], byte[]>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.partitionsFor(topic);
      for (long slot = (long) ((System.nanoTime() - phase) / intervalNs); ; slot++) {
        long due = phase + (long) (slot * intervalNs);
        while (System.nanoTime() < due) LockSupport.parkNanos(due - System.nanoTime());
        ByteBuffer.wrap(value).putLong(due);   // send() copies the value before it returns
        Integer partition = isRoundRobin ? Integer.valueOf((int) (slot % partitions)) : null;
        byte[] key = isKeyed ? ByteBuffer.allocate(Long.BYTES).putLong(due).array() : null;
        producer.send(new ProducerRecord<byte[], byte[]>(topic, partition, key, value), (metadata, error) -> {
          if (error == null) PUBLISH.add(System.nanoTime() - due);
          else ERRORS.incrementAndGet();
        });
      }
    }
  }

  private static void consume(String topic, boolean isAsync, CountDownLatch receiving) {
    Properties config = new Properties();
    config.putAll(CLIENT_CONFIG);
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
        long now = System.nanoTime();
        for (var record : records) END_TO_END.add(now - ByteBuffer.wrap(record.value()).getLong());
        if (!isAsync) continue;
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (var record : records) {
          offsets.put(new TopicPartition(topic, record.partition()), new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), ""));
        }
        consumer.commitAsync(offsets, (committed, error) -> (error == null ? COMMITS : ERRORS).incrementAndGet());
      }
    }
  }

  private static class Latencies {
    private LongStream.Builder samples = LongStream.builder();

    synchronized void add(long nanoseconds) {
      samples.add(nanoseconds);
    }

    private synchronized LongStream take() {
      LongStream taken = samples.build();
      samples = LongStream.builder();
      return taken;
    }

    /** Returns JSON fields with the percentiles in milliseconds, and discards the samples. */
    String drain(String name) {
      long[] sorted = take().sorted().toArray();
      return "\"" + name + "_p50\": " + percentileMs(sorted, 50) + ", \"" + name + "_p99\": " + percentileMs(sorted, 99);
    }

    private static double percentileMs(long[] sorted, long percent) {
      return sorted.length == 0 ? Double.NaN : sorted[(int) (sorted.length * percent / 100)] / 1e6;
    }
  }
}
