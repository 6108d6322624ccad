import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;

/** One transaction after the other, each with records for all partitions: a writer of tests/system/clients/transactions. */
public class TransactionWriter {
  static final int PARTITIONS = 6, BURSTS = 3;

  public static void main(String[] arguments) throws Exception {
    int count = Integer.parseInt(System.getenv("COUNT"));
    Properties settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    settings.put("transactional.id", "java-" + ProcessHandle.current().pid());
    settings.put("linger.ms", "0");  // or all bursts would be one batch
    settings.put("key.serializer", "org.apache.kafka.common.serialization.StringSerializer");
    settings.put("value.serializer", "org.apache.kafka.common.serialization.StringSerializer");
    try (var producer = new KafkaProducer<String, String>(settings)) {
      producer.initTransactions();
      boolean aborts = false;
      for (int number = 0; number < count; ) {
        aborts = number % 10 == 9 && !aborts;  // each tenth is first aborted
        producer.beginTransaction();
        try {
          List<Future<?>> sent = new ArrayList<>();
          for (int record = 0; record < PARTITIONS * BURSTS; record++) {
            sent.add(producer.send(new ProducerRecord<>("ledger", record % PARTITIONS, null, (aborts ? "aborted " : "") + number + " " + record)));
          }
          if (aborts) {
            producer.abortTransaction();
            continue;
          }
          producer.flush();  // or Java's producer may send the end first, if all this took less than a millisecond
          producer.commitTransaction();
          for (var one : sent) one.get();
          number++;
        } catch (KafkaException failure) {
          System.out.println("error in transaction " + number + ": " + failure + ", by " + failure.getCause());
          producer.abortTransaction();
        }
      }
    }
  }
}
