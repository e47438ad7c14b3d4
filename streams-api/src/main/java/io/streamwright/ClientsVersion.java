package io.streamwright;

/** Rejects a kafka-clients that is too old before it causes a linkage error. */
final class ClientsVersion {
    /**
     * A class added in kafka-clients 3.9, whose absence indicates an older version. Kafka's version file is not used,
     * because a fat jar may drop it.
     */
    private static final String REQUIRED_CLASS = "org.apache.kafka.common.errors.VoterNotFoundException";

    private ClientsVersion() {}

    static void check() {
        try {
            Class.forName(REQUIRED_CLASS);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "Streamwright needs kafka-clients 3.9.1 or later, but the class path has an older one."
                            + " If a BOM chooses the version, override it there (Spring Boot: the property kafka.version)",
                    e);
        }
    }
}
