package io.streamwright.opentelemetry;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.streamwright.topology.Tracer;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the {@code OpenTelemetry} of an application: that in its settings, or else the global one, as the agent sets it. */
public final class OpenTelemetryProvider implements Tracer.Provider {
    private static final Logger LOG = LoggerFactory.getLogger(OpenTelemetryProvider.class);
    private static final String INSTANCE = "opentelemetry.instance";

    @Override
    public Optional<Tracer> create(String applicationId, Map<String, Object> configs) {
        Object given = configs.get(INSTANCE);
        if (!((given == null ? GlobalOpenTelemetry.get() : given) instanceof OpenTelemetry telemetry)) {
            throw new ConfigException(
                    INSTANCE, given, "put an OpenTelemetry object there, or remove the setting to use the global one");
        }
        if (telemetry.getPropagators().getTextMapPropagator().fields().isEmpty()) {
            LOG.info(
                    "application {} is not traced, because OpenTelemetry has no propagator. To trace it, run the agent or"
                            + " set {} to an SDK with propagators",
                    applicationId,
                    INSTANCE);
            return Optional.empty();
        }
        LOG.info("application {} is traced with OpenTelemetry", applicationId);
        return Optional.of(new MessagingTracer(telemetry, applicationId));
    }
}
