package io.streamwright.log.kafka;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogKind;
import io.streamwright.loop.Clock;
import java.util.Map;
import java.util.regex.Pattern;

/** Opens Apache Kafka as the log, given a comma-separated list of {@code host:port} addresses. */
public final class KafkaLogProvider implements LogKind {
    private static final Pattern SERVERS =
            Pattern.compile("\\s*[^\\s,]+:[0-9]{1,5}\\s*(?:,\\s*[^\\s,]+:[0-9]{1,5}\\s*)*");

    /** Called by {@link java.util.ServiceLoader}. */
    public KafkaLogProvider() {}

    @Override
    public boolean accepts(String address) {
        return !address.startsWith("embedded:")
                && !address.startsWith("memory:")
                && SERVERS.matcher(address).matches();
    }

    @Override
    public boolean mayExist(String address) {
        return true;
    }

    @Override
    public EngineLog open(String address, Map<String, ?> config) {
        return KafkaLogClient.open(new KafkaLogSettings(address, config), Clock.system());
    }
}
