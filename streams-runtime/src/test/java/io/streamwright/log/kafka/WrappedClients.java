package io.streamwright.log.kafka;

import io.streamwright.KafkaClientSupplier;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProvider;
import io.streamwright.loop.Clock;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Opens Kafka with wrapped clients. Unlike with a supplier in the settings, the log polls as it does by default. */
public record WrappedClients(UnaryOperator<KafkaClientSupplier> wrapper) implements LogProvider {
    @Override
    public EngineLog open(String address, Map<String, ?> config) {
        return new KafkaLogClient(
                new KafkaLogSettings(address, config), wrapper.apply(new BuiltInClients()), Clock.system());
    }
}
