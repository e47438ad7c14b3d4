package io.streamwright.settings;

import io.streamwright.StreamsConfig;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a check that Kafka Streams lacks is an error or a warning.
 *
 * <p><b>Rule: lenience is for arguments and missing topics.</b> Under Kafka's names, a program that Kafka Streams runs correctly must
 * run. So each such check reports to {@link #reject}, and the code after it continues as Kafka Streams would. Checks that prove a harm to
 * state, or protect exactly-once or a feature that Kafka Streams does not have, simply throw.
 */
public enum Strictness {
    /** A failed check throws. */
    STRICT,
    /** A failed check logs a warning. */
    LENIENT;

    private static final Logger LOG = LoggerFactory.getLogger(Strictness.class);

    /** Returns the strictness of calls that see no settings: that of the system property, or else of the dialect. */
    public static Strictness byDefault() {
        return of(Map.of());
    }

    /** Returns the strictness of an application with these settings. */
    public static Strictness of(Map<?, ?> settings) {
        String name = StreamsConfig.STRICT_CONFIG;
        Object given = settings.get(name) != null ? settings.get(name) : System.getProperty(name);
        boolean isStrict = given == null
                ? Dialect.CURRENT.isStrict()
                : (Boolean) ConfigDef.parseType(name, given, ConfigDef.Type.BOOLEAN);
        return isStrict ? STRICT : LENIENT;
    }

    /** Throws the result of a failed check if strict. Otherwise logs its message and returns. */
    public void reject(RuntimeException problem) {
        if (this == STRICT) {
            throw problem;
        }
        LOG.warn("tolerated, unless {}=true: {}", StreamsConfig.STRICT_CONFIG, problem.getMessage());
    }
}
