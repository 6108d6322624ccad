import java.io.BufferedReader;
import java.io.FileReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The clients of tests/system/migration/link_from_kafka. Usage: LinkClients PREFIX SOURCE_PROPERTIES DESTINATION_SERVERS
 *
 * <p>Reads one command per line (see execute) and prints one line of JSON for each. A failed check ends the process.
 */
public class LinkClients {
  private static final int PARTITIONS = 3;
  private static final int RECORDS_PER_TRANSACTION = 5;  // in each partition
  private static final int KEYS = 20;
  private static final String ABORTED = "aborted";
  private static final String TIMEOUT_MS = "300000";
  private static final Properties source = new Properties();
  private static final Properties destination = new Properties();
  private static final Map<String, Writer> writers = new TreeMap<>();
  private static final Map<String, Group> groups = new TreeMap<>();
  private static String prefix;

  public static void main(String[] arguments) throws Exception {
    var output = System.out;
    System.setOut(System.err);  // client logs must not mix with the responses
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      System.err.println("FAILED: " + thread.getName());
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    prefix = arguments[0];
    source.load(new FileReader(arguments[1]));
    destination.put("bootstrap.servers", arguments[2]);
    var commands = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = commands.readLine()) != null; ) output.println(execute(line.split(" ")));
    Runtime.getRuntime().halt(0);
  }

  private static String execute(String[] words) throws Exception {
    switch (words[0]) {
      case "fill" -> fill(prefix + words[1], Integer.parseInt(words[2]));
      case "start-producer" -> writers.computeIfAbsent(words[1], Writer::new).start();
      case "move-producer" -> writers.get(words[1]).cluster = destination;
      case "stop-producer" -> writers.get(words[1]).finish();
      case "start-group" -> groups.computeIfAbsent(words[1], Group::new).start(words[2].equals("source") ? source : destination);
      case "stop-group" -> groups.get(words[1]).finish();
      case "compare" -> { return compare(prefix + words[1], words[2], words[3].equals("compacted")); }
      default -> check(words[0].equals("status"), "unknown command " + words[0]);
    }
    return "{\"producers\":" + json(writers) + ",\"groups\":" + json(groups) + "}";
  }

  private static String json(Map<String, ?> values) {
    return values.entrySet().stream().map(entry -> "\"" + entry.getKey() + "\":" + entry.getValue())
        .collect(Collectors.joining(",", "{", "}"));
  }

  private static void check(boolean condition, String message) {
    if (!condition) throw new AssertionError(message);
  }

  private static Properties with(Properties cluster, Map<String, String> settings) {
    var all = new Properties();
    all.putAll(cluster);
    all.putAll(settings);
    return all;
  }

  private static KafkaProducer<String, String> producer(Properties cluster, Map<String, String> settings) {
    return new KafkaProducer<>(with(with(cluster, settings), Map.of("max.block.ms", TIMEOUT_MS, "delivery.timeout.ms", TIMEOUT_MS)),
        new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> consumer(Properties cluster, Map<String, String> settings) {
    return new KafkaConsumer<>(with(with(cluster, settings), Map.of("enable.auto.commit", "false", "default.api.timeout.ms", TIMEOUT_MS)),
        new StringDeserializer(), new StringDeserializer());
  }

  private static void fill(String topic, int kibibytes) {
    try (var producer = producer(source, Map.of("batch.size", "65536"))) {
      for (int i = 0; i < kibibytes; i++) producer.send(new ProducerRecord<>(topic, i % PARTITIONS, "" + i, "%01024d".formatted(i)));
    }
  }

  /** Writes 0, 1, 2, ... under its own key to each partition of `orders`, and updates `state`. Aborts every fourth transaction. */
  private static class Writer extends Thread {
    volatile Properties cluster = source;
    private volatile boolean isStopping, isMoved, isFenced;
    private volatile int committed;
    private int attempts;

    Writer(String codec) {
      super(codec);
    }

    void finish() throws InterruptedException {
      isStopping = true;
      join();
    }

    @Override public String toString() {
      return json(Map.of("records", committed * PARTITIONS, "moved", isMoved, "fenced", isFenced));
    }

    @Override public void run() {
      while (!isStopping) {
        var current = cluster;
        try (var producer = producer(current,
            Map.of("transactional.id", prefix + getName(), "compression.type", getName(), "transaction.timeout.ms", TIMEOUT_MS))) {
          producer.initTransactions();
          isMoved = current == destination;
          while (!isStopping && current == cluster) transact(producer);
        } catch (InterruptedException error) {
          throw new AssertionError(error);
        }
      }
    }

    private void transact(KafkaProducer<String, String> producer) throws InterruptedException {
      boolean aborts = ++attempts % 4 == 0;
      try {
        producer.beginTransaction();
        for (int i = 0; i < RECORDS_PER_TRANSACTION; i++) send(producer, committed + i, aborts);
        producer.flush();
        Thread.sleep(400);  // so that the link nearly always sees open transactions
        if (aborts) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
          committed += RECORDS_PER_TRANSACTION;
        }
      } catch (KafkaException error) {
        boolean isDenied = error instanceof TopicAuthorizationException || error.getCause() instanceof TopicAuthorizationException;
        if (isMoved) throw error;  // the destination may only return retriable errors
        producer.abortTransaction();
        if (isDenied) {
          isFenced = true;
          cluster = destination;
        }
      }
    }

    /** The keys of `state` change with the cluster, so the source's latest values must survive at the destination. */
    private void send(KafkaProducer<String, String> producer, int number, boolean aborts) {
      var value = aborts ? ABORTED : "" + number;
      var key = getName() + (isMoved ? "-destination-" : "-source-") + number % KEYS;
      for (int partition = 0; partition < PARTITIONS; partition++) {
        producer.send(new ProducerRecord<>(prefix + "orders", partition, getName(), value));
        producer.send(new ProducerRecord<>(prefix + "state", partition, key, number % 7 == 0 && !aborts ? null : value));
      }
    }
  }

  /** A group with one read_committed member. Its name starts with its protocol. Its checks span both clusters. */
  private static class Group {
    private final String name;
    private final Map<TopicPartition, Long> nextOffsets = new HashMap<>();
    private final Map<String, Integer> nextValues = new HashMap<>();
    private volatile boolean isStopping;
    private volatile int consumed;
    private Thread thread;

    Group(String name) {
      this.name = name;
    }

    void start(Properties cluster) {
      isStopping = false;
      thread = new Thread(() -> run(cluster), name);
      thread.start();
    }

    void finish() throws InterruptedException {
      isStopping = true;
      thread.join();
    }

    @Override public String toString() {
      return "" + consumed;
    }

    private void run(Properties cluster) {
      try (var consumer = consumer(cluster, Map.of("group.id", prefix + name, "group.protocol", name.split("-")[0],
          "isolation.level", "read_committed", "auto.offset.reset", cluster == source ? "earliest" : "none"))) {
        consumer.subscribe(List.of(prefix + "orders", prefix + "state"), resumeAfterRebalance(consumer));
        for (boolean isDone = false; !isDone; ) {
          consumer.poll(Duration.ofMillis(500)).forEach(this::accept);
          isDone = commit(consumer) && isStopping && consumer.assignment().size() == 2 * PARTITIONS;
        }
      }
    }

    /** A rebalance after a failed commit repeats records on any broker. Only the first assignment uses the committed offsets. */
    private ConsumerRebalanceListener resumeAfterRebalance(KafkaConsumer<String, String> consumer) {
      Set<TopicPartition> seen = new HashSet<>();
      return new ConsumerRebalanceListener() {
        @Override public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

        @Override public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
          for (var partition : partitions) {
            if (!seen.add(partition) && nextOffsets.containsKey(partition)) consumer.seek(partition, nextOffsets.get(partition));
          }
        }
      };
    }

    private boolean commit(KafkaConsumer<String, String> consumer) {
      try {
        consumer.commitSync();
        return true;
      } catch (CommitFailedException | RebalanceInProgressException | RetriableException error) {
        return false;
      }
    }

    private void accept(ConsumerRecord<String, String> record) {
      var partition = new TopicPartition(record.topic(), record.partition());
      check(record.offset() >= nextOffsets.getOrDefault(partition, 0L), "repeated record: " + record);
      check(!ABORTED.equals(record.value()), "aborted record: " + record);
      nextOffsets.put(partition, record.offset() + 1);
      if (!record.topic().endsWith("orders")) return;
      int expected = nextValues.merge(record.key() + record.partition(), 1, Integer::sum) - 1;
      check(record.value().equals("" + expected), "expected the value " + expected + ": " + record);
      consumed++;
    }
  }

  private record Stored(String key, String value, long timestamp, int leaderEpoch) {}

  private static TreeMap<Long, Stored> read(KafkaConsumer<String, String> consumer, TopicPartition partition, long end) {
    var records = new TreeMap<Long, Stored>();
    consumer.assign(List.of(partition));
    consumer.seekToBeginning(List.of(partition));
    long deadline = System.currentTimeMillis() + Long.parseLong(TIMEOUT_MS);
    while (consumer.position(partition) < end) {
      check(System.currentTimeMillis() < deadline, partition + " ends at " + consumer.position(partition) + ", expected " + end);
      for (var record : consumer.poll(Duration.ofMillis(100))) {
        if (record.offset() >= end) break;
        records.put(record.offset(), new Stored(record.key(), record.value(), record.timestamp(), record.leaderEpoch().orElseThrow()));
      }
    }
    return records;
  }

  private static Map<String, Long> latestOffsets(TreeMap<Long, Stored> records) {
    var latest = new TreeMap<String, Long>();
    records.forEach((offset, record) -> latest.put(record.key(), offset));
    return latest;
  }

  /** Compares the topic up to the source's end offsets, and returns the number of records that both clusters have. */
  private static String compare(String topic, String isolation, boolean isCompacted) {
    var settings = Map.of("isolation.level", isolation, "fetch.max.wait.ms", "20");
    int compared = 0;
    try (var original = consumer(source, settings); var copy = consumer(destination, settings)) {
      for (int index = 0; index < PARTITIONS; index++) {
        var partition = new TopicPartition(topic, index);
        long end = original.endOffsets(List.of(partition)).get(partition);
        TreeMap<Long, Stored> expected = read(original, partition, end), actual = read(copy, partition, end);
        if (!isCompacted) {
          check(expected.keySet().equals(actual.keySet()), partition + ": the offsets differ");
        } else if (isolation.equals("read_committed")) {
          check(latestOffsets(expected).equals(latestOffsets(actual)),
              partition + ": expected the latest offsets " + latestOffsets(expected) + ", got " + latestOffsets(actual));
        }
        expected.keySet().retainAll(actual.keySet());
        expected.forEach((offset, record) -> check(record.equals(actual.get(offset)),
            partition + " at " + offset + ": expected " + record + ", got " + actual.get(offset)));
        compared += expected.size();
      }
    }
    return "" + compared;
  }
}
