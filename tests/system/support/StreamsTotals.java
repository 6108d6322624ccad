import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;

/**
 * The clients of tests/system/tiering/streams_restore and aged_migration. A payment is "ID ACCOUNT AMOUNT". For each, the application
 * writes one update, "ID TOTAL", with the account as its key. System properties named "client.KEY" are client settings.
 */
public class StreamsTotals {
  static final String INPUT = "payments", OUTPUT = "totals";
  static final int ACCOUNTS = 100;

  public static void main(String[] arguments) throws Exception {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", arguments[1]);
    for (String name : System.getProperties().stringPropertyNames()) {
      if (name.startsWith("client.")) settings.put(name.substring("client.".length()), System.getProperty(name));
    }
    switch (arguments[0]) {
      case "application" -> startApplication(settings, arguments[2]);
      case "load" -> produceLoad(settings, Long.parseLong(arguments[2]), Integer.parseInt(arguments[3]));
      case "drain" -> drain(settings);
      case "print" -> print(settings, arguments[2]);
      case "dump" -> dump(settings, arguments[2].split(","));
      default -> throw new IllegalArgumentException("Unknown command: " + arguments[0]);
    }
  }

  static String add(String account, String payment, String previousUpdate) {
    String[] fields = payment.split(" ");
    return fields[0] + " " + (Long.parseLong(previousUpdate.split(" ")[1]) + Long.parseLong(fields[2]));
  }

  static void startApplication(Properties settings, String stateDirectory) {
    settings.put("application.id", "accounts");
    settings.put("state.dir", stateDirectory);
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("num.stream.threads", "2");
    settings.put("statestore.cache.max.bytes", "0");   // the cache would merge updates
    settings.put("repartition.purge.interval.ms", "200");
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    // The changelog is compacted, and the repartition topic's segments are deleted, within a short run.
    settings.put(StreamsConfig.topicPrefix("segment.ms"), "2000");
    settings.put(StreamsConfig.topicPrefix("min.cleanable.dirty.ratio"), "0.01");
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream(INPUT)
        .groupBy((key, payment) -> payment.split(" ")[1], Grouped.as("sums"))
        .aggregate(() -> "none 0", StreamsTotals::add, Materialized.as("sums"))
        .toStream().to(OUTPUT);
    KafkaStreams streams = new KafkaStreams(builder.build(), settings);
    streams.setUncaughtExceptionHandler(error -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
      return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
    });
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }

  static KafkaProducer<String, String> producer(Properties settings) {
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  /** The ID of a payment is "PARTITION-OFFSET", which shows whether the input has a gap or a duplicate. */
  static void produceLoad(Properties settings, long seed, int recordsPerSecond) throws InterruptedException {
    var producer = producer(settings);
    int partitions = producer.partitionsFor(INPUT).size();
    Random random = new Random(seed);
    long startNanos = System.nanoTime();
    for (long sent = 0; ; sent++) {
      while (sent > (System.nanoTime() - startNanos) / 1e9 * recordsPerSecond) Thread.sleep(2);
      int partition = (int) (sent % partitions);
      String payment = partition + "-" + sent / partitions + " account-" + random.nextInt(ACCOUNTS) + " " + (1 + random.nextInt(1000));
      producer.send(new ProducerRecord<>(INPUT, partition, null, payment), (metadata, error) -> {
        if (error == null) return;
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
      });
    }
  }

  static KafkaConsumer<String, String> consumer(Properties settings, String topic) {
    settings.put("isolation.level", "read_committed");
    settings.putIfAbsent("auto.offset.reset", "none");
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    List<TopicPartition> partitions = consumer.partitionsFor(topic).stream().map(p -> new TopicPartition(topic, p.partition())).toList();
    consumer.assign(partitions);
    consumer.seekToBeginning(partitions);
    return consumer;
  }

  /**
   * Appends a payment of 0 for each account to each input partition, and waits for their updates. Every path through the
   * application preserves order, so all earlier payments are then processed. Unlike the lag, this does not rely on restored offsets.
   */
  static void drain(Properties settings) {
    int pending = 0;
    try (var producer = producer(settings)) {
      for (var info : producer.partitionsFor(INPUT)) {
        for (int account = 0; account < ACCOUNTS; account++, pending++) {
          String payment = "last-" + info.partition() + "-" + account + " account-" + account + " 0";
          producer.send(new ProducerRecord<>(INPUT, info.partition(), null, payment), (metadata, error) -> {
            if (error != null) error.printStackTrace();
          });
        }
      }
    }
    try (var consumer = consumer(settings, OUTPUT)) {
      while (pending > 0) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          if (record.value().startsWith("last-")) pending--;
        }
      }
    }
  }

  /** Prints the committed records as "PARTITION OFFSET KEY VALUE". */
  static void print(Properties settings, String topic) {
    print(settings, topic, record -> "");
  }

  /** Prints the committed records as "TOPIC TIMESTAMP PARTITION OFFSET KEY VALUE". */
  static void dump(Properties settings, String[] topics) {
    for (String topic : topics) print(settings, topic, record -> topic + " " + record.timestamp() + " ");
  }

  static void print(Properties settings, String topic, Function<ConsumerRecord<String, String>, String> prefix) {
    StringBuilder lines = new StringBuilder();
    try (var consumer = consumer(settings, topic)) {
      Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
      while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          lines.append(prefix.apply(record));
          lines.append(record.partition() + " " + record.offset() + " " + record.key() + " " + record.value() + "\n");
        }
      }
    }
    System.out.print(lines);
  }
}
