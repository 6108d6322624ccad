import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Produced;

/** Counts the words of `in` into `out`: an instance of tests/system/clients/word_count, whose state goes with its process. */
public class WordCount {
  public static void main(String[] arguments) throws Exception {
    Properties settings = new Properties();
    settings.put("application.id", "word-count");
    settings.put("client.id", System.getenv("TRANSACTIONAL_ID"));
    settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    String protocol = System.getenv("PROTOCOL");
    settings.put("group.protocol", protocol);
    if (protocol.equals("classic")) settings.put("session.timeout.ms", "6000");
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("commit.interval.ms", "100");
    settings.put("num.stream.threads", "2");
    settings.put("auto.offset.reset", "earliest");
    settings.put("transaction.timeout.ms", "10000");
    settings.put("state.dir", Files.createTempDirectory(Path.of(System.getenv("SCRATCH")), "state").toString());
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream("in").groupBy((key, word) -> word).count().toStream().mapValues(String::valueOf)
        .to("out", Produced.with(Serdes.String(), Serdes.String()));
    KafkaStreams streams = new KafkaStreams(builder.build(), settings);
    streams.setUncaughtExceptionHandler(failure -> {
      System.err.println(settings.get("client.id") + ": " + failure);
      return StreamThreadExceptionResponse.REPLACE_THREAD;
    });
    streams.start();
  }
}
