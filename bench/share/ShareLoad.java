import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Consumers of a share group that work through a topic: PORT TOPIC CONSUMERS RECORDS RATE each|batch.
 * RATE is what a producer adds a second meanwhile; 0: the records are there already. `each` commits every record by itself,
 * `batch` with the next poll. Prints JSON; the latency is from send() to delivery, once every consumer has got something.
 */
public class ShareLoad {
  private static final Duration WAIT = Duration.ofMillis(500);
  private static final long GIVE_UP_NS = 120_000_000_000L;
  private static final byte[] COUNTS = {'c'};   // key of those that are measured when there is a rate

  public static void main(String[] a) throws Exception {
    Properties common = new Properties();
    common.put("bootstrap.servers", "127.0.0.1:" + a[0]);
    String topic = a[1];
    int consumers = Integer.parseInt(a[2]);
    int records = Integer.parseInt(a[3]);
    double rate = Double.parseDouble(a[4]);
    boolean each = a[5].equals("each");
    try (var admin = Admin.create(common)) {
      var reset = new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, topic), List.of(reset))).all().get();
    }
    var everybodyReads = new CountDownLatch(consumers);
    AtomicInteger done = new AtomicInteger();
    AtomicLong first = new AtomicLong();
    AtomicLong last = new AtomicLong();
    long[] latencies = new long[records];
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < consumers; i++) {
      threads.add(new Thread(() -> {
        Properties p = new Properties();
        p.putAll(common);
        p.put("group.id", topic);
        p.put("share.acknowledgement.mode", "explicit");
        p.put("key.deserializer", "org.apache.kafka.common.serialization.ByteArrayDeserializer");
        p.put("value.deserializer", "org.apache.kafka.common.serialization.ByteArrayDeserializer");
        try (var consumer = new KafkaShareConsumer<byte[], byte[]>(p)) {
          consumer.subscribe(List.of(topic));
          long until = System.nanoTime() + GIVE_UP_NS;
          boolean reads = false;
          while (done.get() < records && System.nanoTime() < until) {
            for (var record : consumer.poll(WAIT)) {
              long now = System.nanoTime();
              if (!reads) everybodyReads.countDown();
              reads = true;
              consumer.acknowledge(record, AcknowledgeType.ACCEPT);
              if (each) consumer.commitSync();
              if (rate > 0 && record.key() == null) continue;
              first.compareAndSet(0, now);
              int number = done.getAndIncrement();
              if (rate > 0 && number < records) latencies[number] = now - ByteBuffer.wrap(record.value()).getLong();
              last.accumulateAndGet(System.nanoTime(), Math::max);
            }
          }
        }
      }));
    }
    threads.forEach(Thread::start);
    if (rate > 0) produce(common, topic, records, rate, everybodyReads);
    for (Thread t : threads) awaitEnd(t);
    long[] sorted = LongStream.of(latencies).limit(Math.min(records, done.get())).sorted().toArray();
    double seconds = (last.get() - first.get()) / 1e9;
    System.out.printf(Locale.ROOT,"{\"records\": %d, \"records_per_s\": %.1f, \"p50_ms\": %.3f, \"p99_ms\": %.3f}%n",
        done.get(), done.get() / seconds, sorted[sorted.length / 2] / 1e6, sorted[sorted.length * 99 / 100] / 1e6);
  }

  private static void awaitEnd(Thread consumer) throws InterruptedException {
    consumer.join(GIVE_UP_NS / 1_000_000 + 10 * WAIT.toMillis());
    if (!consumer.isAlive()) return;
    System.err.println("ShareLoad: a consumer hangs in " + Arrays.toString(consumer.getStackTrace()) + "; run the round again");
    System.exit(1);
  }

  private static void produce(Properties common, String topic, int records, double rate, CountDownLatch everybodyReads) {
    Properties p = new Properties();
    p.putAll(common);
    p.put("key.serializer", "org.apache.kafka.common.serialization.ByteArraySerializer");
    p.put("value.serializer", "org.apache.kafka.common.serialization.ByteArraySerializer");
    byte[] value = new byte[100];
    Arrays.fill(value, (byte) 'x');
    try (var producer = new KafkaProducer<byte[], byte[]>(p)) {
      long due = System.nanoTime();
      for (int left = records; left > 0;) {
        due += (long) (1e9 / rate);
        while (System.nanoTime() < due) LockSupport.parkNanos(due - System.nanoTime());
        boolean counts = everybodyReads.getCount() == 0;
        // A record's own timestamp has whole milliseconds, a quarter of the latency.
        ByteBuffer.wrap(value).putLong(System.nanoTime());
        producer.send(new ProducerRecord<>(topic, counts ? COUNTS : null, value));
        if (counts) left--;
      }
    }
  }
}
