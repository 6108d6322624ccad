// The three classes of Testcontainers for Java start the image; a record goes in and comes out.
import com.github.dockerjava.api.command.InspectContainerResponse;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.*;
import org.testcontainers.utility.DockerImageName;

@SuppressWarnings("deprecation")
public class Modules {
  static final DockerImageName IMAGE = DockerImageName.parse(System.getenv("IMAGE"));
  static final DockerImageName AS_APACHE = IMAGE.asCompatibleSubstituteFor("apache/kafka");
  static final DockerImageName AS_CONFLUENT = IMAGE.asCompatibleSubstituteFor("confluentinc/cp-kafka");
  static final String MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule required";
  static final Map<String, String> SCRAM_SERVER = Map.of(
      "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:SASL_PLAINTEXT,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT",
      "KAFKA_SASL_ENABLED_MECHANISMS", "SCRAM-SHA-256",
      "KAFKA_LISTENER_NAME_PLAINTEXT_SCRAM-SHA-256_SASL_JAAS_CONFIG", MODULE + ";");
  static final Map<String, String> SCRAM_CLIENT = Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "SCRAM-SHA-256",
      "sasl.jaas.config", MODULE + " username=\"alice\" password=\"secret\";");

  static class WithFirstUser extends ConfluentKafkaContainer {
    WithFirstUser() { super(AS_CONFLUENT); }

    @Override protected void containerIsStarting(InspectContainerResponse info) {
      try {
        execInContainer("bash", "-c", "echo 'kafka-storage format --ignore-formatted -t \"$CLUSTER_ID\" -c /etc/kafka/kafka.properties"
            + " --add-scram SCRAM-SHA-256=[name=alice,password=secret]' >> /etc/confluent/docker/configure");
      } catch (Exception problem) {
        throw new IllegalStateException(problem);
      }
      super.containerIsStarting(info);
    }
  }

  static <C extends GenericContainer<?>> void check(String name, C container, Function<C, String> servers, Map<String, String> login)
      throws Exception {
    try (container) {
      long began = System.nanoTime();
      container.start();
      long millis = (System.nanoTime() - began) / 1_000_000;
      var settings = new HashMap<String, Object>(login);
      settings.put("bootstrap.servers", servers.apply(container));
      try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
        producer.send(new ProducerRecord<>("words", name)).get(30, TimeUnit.SECONDS);
      }
      settings.putAll(Map.of("group.id", "readers", "auto.offset.reset", "earliest"));
      try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
        consumer.subscribe(List.of("words"));
        String read = consumer.poll(Duration.ofSeconds(30)).iterator().next().value();
        if (!read.equals(name)) throw new AssertionError(name + ": read " + read);
      }
      System.out.println(name + ": started in " + millis + " ms, a record in and out");
    }
  }

  public static void main(String[] arguments) throws Exception {
    check("kafka.KafkaContainer", new KafkaContainer(AS_APACHE), KafkaContainer::getBootstrapServers, Map.of());
    check("ConfluentKafkaContainer", new ConfluentKafkaContainer(AS_CONFLUENT), ConfluentKafkaContainer::getBootstrapServers, Map.of());
    check("ConfluentKafkaContainer, SCRAM", new WithFirstUser().withEnv(SCRAM_SERVER), ConfluentKafkaContainer::getBootstrapServers,
        SCRAM_CLIENT);
    check("containers.KafkaContainer, KRaft", new org.testcontainers.containers.KafkaContainer(AS_CONFLUENT).withKraft(),
        org.testcontainers.containers.KafkaContainer::getBootstrapServers, Map.of());
    check("containers.KafkaContainer, ZooKeeper", new org.testcontainers.containers.KafkaContainer(AS_CONFLUENT),
        org.testcontainers.containers.KafkaContainer::getBootstrapServers, Map.of());
  }
}
