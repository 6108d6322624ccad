import java.time.Duration;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.connector.datagen.source.GeneratorFunction;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Flink's exactly-once sink, with a transaction of each writer for each checkpoint: a writer of tests/system/clients/transactions. */
public class FlinkWriter {
  static final int WRITERS = 4, CHECKPOINT_MS = 100, RECORDS = 18;

  public static void main(String[] arguments) throws Exception {
    long count = Long.parseLong(System.getenv("COUNT"));
    var settings = new Configuration();
    settings.setString("restart-strategy.type", "none");  // a restart is what an operator sees of an error
    var flink = StreamExecutionEnvironment.createLocalEnvironment(WRITERS, settings);
    flink.enableCheckpointing(CHECKPOINT_MS);
    GeneratorFunction<Long, String> numbered = number -> number / RECORDS + " " + number % RECORDS;
    double perSecond = RECORDS * WRITERS * 1000.0 / CHECKPOINT_MS;
    var source = new DataGeneratorSource<>(numbered, count * RECORDS, RateLimiterStrategy.perSecond(perSecond), Types.STRING);
    var sink = KafkaSink.<String>builder()
        .setBootstrapServers(System.getenv("BOOTSTRAP"))
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
        .setTransactionalIdPrefix("flink-" + ProcessHandle.current().pid())
        .setProperty("transaction.timeout.ms", "" + Duration.ofMinutes(10).toMillis())
        .setRecordSerializer(KafkaRecordSerializationSchema.builder()
            .setTopic("ledger").setValueSerializationSchema(new SimpleStringSchema()).build())
        .build();
    flink.fromSource(source, WatermarkStrategy.noWatermarks(), "numbers").sinkTo(sink);
    flink.execute();
  }
}
