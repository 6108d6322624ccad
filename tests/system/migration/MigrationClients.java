import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

/**
 * The Java clients of tests/system/migration/live_migration. Usage: MigrationClients SERVERS PARTITIONS STATE_DIR
 *
 * <p>A producer writes 0, 1, 2, ... to each partition of `java` until a line arrives on stdin, and then prints the
 * count. The other clients reproduce that sequence in their own topics. An error that reaches the application ends the
 * process.
 */
public class MigrationClients {
  private static final String INPUT = "java";
  private static String servers;

  public static void main(String[] arguments) throws Exception {
    var output = System.out;
    System.setOut(System.err);  // client logs would fill the pipe
    servers = arguments[0];
    int partitions = Integer.parseInt(arguments[1]);
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
    for (var protocol : List.of("classic", "streams")) count(protocol, arguments[2]);
    for (var protocol : List.of("classic", "consumer")) new Thread(() -> copy(protocol)).start();
    int sent = 0;
    try (var producer = producer()) {
      for (; System.in.available() == 0 && sent < 100_000; sent++) {
        for (int partition = 0; partition < partitions; partition++) send(producer, INPUT, partition, "" + sent);
        Thread.sleep(20);
      }
    }
    output.println(sent);
    System.in.readAllBytes();
    System.exit(0);
  }

  private static void fail(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  private static KafkaProducer<String, String> producer() {
    return new KafkaProducer<>(Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer());
  }

  private static void send(KafkaProducer<String, String> producer, String topic, int partition, String value) {
    producer.send(new ProducerRecord<>(topic, partition, "" + partition, value), (metadata, error) -> {
      if (error != null) fail(error);
    });
  }

  /** Uses no transactions, so a lost membership or position shows as repeated records. */
  private static void copy(String protocol) {
    var name = "copy-" + protocol;
    // A rebootstrap clears the client's metadata, which makes a classic member rejoin even if only Kafka restarts.
    var consumer = new KafkaConsumer<>(
        Map.of("bootstrap.servers", servers, "group.id", name, "group.protocol", protocol, "auto.offset.reset", "earliest",
            "metadata.recovery.strategy", "none"),
        new StringDeserializer(), new StringDeserializer());
    var producer = producer();
    consumer.subscribe(List.of(INPUT));
    while (true) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) send(producer, name, record.partition(), record.value());
    }
  }

  @SuppressWarnings("removal")  // a lambda can only implement the deprecated StreamPartitioner method
  private static void count(String protocol, String stateDirectory) {
    var name = "count-" + protocol;
    var settings = new Properties();
    settings.putAll(Map.of("bootstrap.servers", servers, "application.id", name, "group.protocol", protocol,
        "processing.guarantee", "exactly_once_v2", "state.dir", stateDirectory, "statestore.cache.max.bytes", "0"));
    var builder = new StreamsBuilder();
    builder.stream(INPUT, Consumed.with(Serdes.String(), Serdes.String()))
        .groupByKey()
        .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
        .toStream()
        .mapValues(count -> "" + (count - 1))
        .to(name, Produced.with(Serdes.String(), Serdes.String(),
            (topic, key, value, partitions) -> Optional.of(Set.of(Integer.valueOf(key)))));
    var streams = new KafkaStreams(builder.build(), settings);
    streams.setUncaughtExceptionHandler(error -> {
      fail(error);
      return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
    });
    streams.start();
  }
}
