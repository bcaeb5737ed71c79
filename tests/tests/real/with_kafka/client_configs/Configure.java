import module java.base;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Makes a client of each line, as "producer|acks=1|retries=0", and says what it has decided by itself, or "refused". */
public class Configure {
    static void main() {
        new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
            var configs = new HashMap<String, Object>(Map.of("bootstrap.servers", "127.0.0.1:1", "metric.reporters", ""));
            for (var part : line.split("\\|")) {
                var pair = part.split("=", 2);
                if (pair.length == 2) configs.put(pair[0], pair[1]);
            }
            try {
                System.out.println(line.startsWith("producer") ? isIdempotent(configs) : isAutoCommit(configs));
            } catch (KafkaException _) {
                System.out.println("refused");
            }
        });
    }

    static boolean isIdempotent(Map<String, Object> configs) {
        configs.putAll(Map.of("key.serializer", ByteArraySerializer.class, "value.serializer", ByteArraySerializer.class));
        new KafkaProducer<>(configs).close(Duration.ZERO);
        return new ProducerConfig(configs).getBoolean("enable.idempotence");
    }

    static boolean isAutoCommit(Map<String, Object> configs) {
        configs.putAll(Map.of("key.deserializer", ByteArrayDeserializer.class, "value.deserializer", ByteArrayDeserializer.class));
        new KafkaConsumer<>(configs).close(CloseOptions.timeout(Duration.ZERO));
        return new ConsumerConfig(configs).getBoolean("enable.auto.commit");
    }
}
