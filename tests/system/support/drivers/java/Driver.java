import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The Java client, behind the protocol of client_drivers.py. An instance is one consumer or producer, with its own thread. */
public class Driver extends Thread implements ConsumerRebalanceListener {
    record Entry(long offset, String key, String value) {}

    record Request(String op, int id, String topic, int partition, Long offset, Long timestamp, boolean committed, String group,
                   String transactional_id, List<Entry> records, boolean commit, int number) {}

    static final Gson JSON = new GsonBuilder().serializeNulls().create();
    static final Duration POLL = Duration.ofMillis(200);
    static final int ALL_PARTITIONS = -1;

    final Request request;
    final Map<String, Object> settings = new HashMap<>();
    final BlockingQueue<Request> inbox = new LinkedBlockingQueue<>();

    Driver(String servers, Request request) {
        this.request = request;
        settings.put("bootstrap.servers", servers);
    }

    public static void main(String[] arguments) throws IOException {
        var sessions = new HashMap<Integer, Driver>();
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null;) {
            var request = JSON.fromJson(line, Request.class);
            if (sessions.containsKey(request.id)) {
                sessions.get(request.id).inbox.add(request);
            } else {
                sessions.put(request.id, new Driver(arguments[0], request));
                sessions.get(request.id).start();
            }
        }
        System.exit(0);
    }

    static String encode(byte[] data) {
        return data == null ? null : Base64.getEncoder().encodeToString(data);
    }

    static byte[] decode(String text) {
        return text == null ? null : Base64.getDecoder().decode(text);
    }

    void emit(String name, Object value) {
        System.out.println(JSON.toJson(Map.of("id", request.id, name, value)));
    }

    void report(Exception error) {
        emit("error", error + (error.getCause() == null ? "" : ", caused by " + error.getCause()));
    }

    @Override
    public void run() {
        try {
            if (request.op.equals("read")) consume();
            else produce();
        } catch (Exception error) {
            report(error);
        }
        emit("closed", true);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        emit("assigned", true);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

    void consume() {
        settings.put("auto.offset.reset", "earliest");
        settings.put("isolation.level", request.committed ? "read_committed" : "read_uncommitted");
        if (request.group != null) settings.put("group.id", request.group);
        var partition = new TopicPartition(request.topic, request.partition);
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            if (request.group != null) {
                consumer.subscribe(List.of(request.topic), this);
            } else {
                consumer.assign(List.of(partition));
                if (request.timestamp != null) {
                    consumer.seek(partition, consumer.offsetsForTimes(Map.of(partition, request.timestamp)).get(partition).offset());
                } else if (request.offset != null) {
                    consumer.seek(partition, request.offset);
                }
            }
            long position = -1;
            while (inbox.isEmpty()) {   // a consumer's only further request is `close`
                for (var record : consumer.poll(POLL)) {
                    if (request.partition != ALL_PARTITIONS && record.partition() != request.partition) continue;
                    emit("record", new Entry(record.offset(), encode(record.key()), encode(record.value())));
                }
                if (consumer.assignment().contains(partition) && consumer.position(partition) != position) {
                    position = consumer.position(partition);
                    emit("position", position);
                }
            }
        }
    }

    void send(KafkaProducer<byte[], byte[]> producer, Request send) {
        producer.send(new ProducerRecord<>(send.topic, send.partition, null, String.valueOf(send.number).getBytes()), (_, error) -> {
            if (error != null) report(error);
            emit(error == null ? "acknowledged" : "failed", send.number);
        });
    }

    @SuppressWarnings("removal")   // the only other source of ConsumerGroupMetadata is a consumer
    void sendOffset(KafkaProducer<byte[], byte[]> producer, Request write) {
        producer.sendOffsetsToTransaction(Map.of(new TopicPartition(write.topic, write.partition), new OffsetAndMetadata(0)),
                                          new ConsumerGroupMetadata(write.group));
    }

    void produce() throws InterruptedException {
        boolean transactional = request.transactional_id != null;
        if (transactional) settings.put("transactional.id", request.transactional_id);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            if (transactional) producer.initTransactions();
            emit("done", true);
            for (Request write; !(write = inbox.take()).op.equals("close");) {
                if (write.op.equals("send")) {
                    send(producer, write);
                    continue;
                }
                try {
                    if (transactional) producer.beginTransaction();
                    var results = new ArrayList<Future<?>>();
                    for (var entry : write.records) {
                        results.add(producer.send(new ProducerRecord<>(write.topic, write.partition, decode(entry.key), decode(entry.value))));
                    }
                    for (var result : results) result.get();
                    if (write.group != null) sendOffset(producer, write);
                    if (transactional && write.commit) producer.commitTransaction();
                    else if (transactional) producer.abortTransaction();
                } catch (KafkaException | ExecutionException error) {
                    report(error);
                    if (transactional) producer.abortTransaction();
                }
                emit("done", true);
            }
        }
    }
}
