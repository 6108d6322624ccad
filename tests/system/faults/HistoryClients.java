import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs Java clients for history_clients.py. Prints a loopback port and exits when standard input closes. Each connection controls one
 * client: it sends one command per line and receives "ok" or the exception.
 */
public class HistoryClients {
  private KafkaProducer<String, String> producer;
  private KafkaConsumer<String, String> consumer;
  private final List<Future<?>> unflushed = new ArrayList<>();

  public static void main(String[] arguments) throws IOException {
    var listener = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    System.out.println(listener.getLocalPort());
    start(() -> {
      while (true) {
        Socket connection = listener.accept();
        start(() -> new HistoryClients().serve(connection));
      }
    });
    System.in.readAllBytes();
    System.exit(0);
  }

  private interface Task {
    void run() throws Exception;
  }

  private static void start(Task task) {
    new Thread(() -> {
      try {
        task.run();
      } catch (Exception failure) {
        System.err.println(failure);
      }
    }).start();
  }

  private void serve(Socket connection) throws IOException {
    try (connection) {
      var commands = new BufferedReader(new InputStreamReader(connection.getInputStream()));
      var results = new PrintWriter(connection.getOutputStream(), true);
      for (String line; (line = commands.readLine()) != null; ) {
        try {
          execute(line.split(" "));
          results.println("ok");
        } catch (Exception failure) {
          results.println((failure + (failure.getCause() == null ? "" : ", caused by " + failure.getCause())).replace('\n', ' '));
        }
      }
    }
  }

  private void execute(String[] words) throws Exception {
    switch (words[0]) {
      case "producer" -> producer = new KafkaProducer<>(settings(words), new StringSerializer(), new StringSerializer());
      case "consumer" -> consumer = new KafkaConsumer<>(settings(words), new StringDeserializer(), new StringDeserializer());
      case "init" -> producer.initTransactions();
      case "begin" -> {
        unflushed.clear();
        producer.beginTransaction();
      }
      case "send" -> unflushed.add(producer.send(new ProducerRecord<>(words[1], Integer.parseInt(words[2]), null, words[3])));
      case "flush" -> {
        producer.flush();
        for (var record : unflushed) record.get();
      }
      case "send_offset" -> producer.sendOffsetsToTransaction(offset(words), new ConsumerGroupMetadata(words[4]));
      case "commit" -> producer.commitTransaction();
      case "start_commit" -> {
        start(producer::commitTransaction);
        Thread.sleep(Long.parseLong(words[1]));
      }
      case "abort" -> producer.abortTransaction();
      case "commit_offset" -> consumer.commitSync(offset(words));
      case "close" -> {
        if (producer != null) producer.close(Duration.ZERO);  // like a crash, this leaves the transaction open
        if (consumer != null) consumer.close();
      }
      default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
    }
  }

  private static Properties settings(String[] words) {
    var settings = new Properties();
    for (int index = 1; index < words.length; index++) {
      String[] pair = words[index].split("=", 2);
      settings.put(pair[0], pair[1]);
    }
    return settings;
  }

  private static Map<TopicPartition, OffsetAndMetadata> offset(String[] words) {
    return Map.of(new TopicPartition(words[1], Integer.parseInt(words[2])), new OffsetAndMetadata(Long.parseLong(words[3])));
  }
}
