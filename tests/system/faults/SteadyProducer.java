// Usage: SteadyProducer TOPIC KEY=VALUE...
// Sends a record every 10 ms, for at most ten minutes, and prints one line per acknowledgement.
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

public class SteadyProducer {
  public static void main(String[] arguments) throws InterruptedException {
    var settings = new Properties();
    for (int i = 1; i < arguments.length; i++) {
      var pair = arguments[i].split("=", 2);
      settings.put(pair[0], pair[1]);
    }
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    for (int i = 0; i < 60_000 && !System.out.checkError(); i++) {
      producer.send(new ProducerRecord<>(arguments[0], "x"), (metadata, error) -> {
        if (error == null) System.out.println("acknowledged");
      });
      Thread.sleep(10);
    }
  }
}
