package io.streamwright.runtime;

import io.streamwright.KafkaClientSupplier;
import io.streamwright.StreamsConfig;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProvider;
import java.util.HashMap;
import java.util.Map;

/**
 * A log provider that makes {@code logs} get its Kafka clients from {@code clients}, the supplier that was passed to
 * the application's constructor.
 */
record SuppliedClients(LogProvider logs, KafkaClientSupplier clients) implements LogProvider {

    @Override
    public EngineLog open(String address, Map<String, ?> config) {
        Map<String, Object> settings = new HashMap<>(config);
        settings.put(StreamsConfig.DEFAULT_CLIENT_SUPPLIER_CONFIG, clients);
        return logs.open(address, settings);
    }
}
