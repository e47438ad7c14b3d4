package io.streamwright.control;

/** The keys of the deployment topic. Any other key is the name of a {@link StateDescription}. */
public final class Keys {
    public static final String TOPICS = "application topics";
    public static final String MARK = "application mark";
    public static final String LEDGER = "application ledger";
    public static final String OUTPUTS = "application outputs";
    public static final String CORRECTIONS = "application corrections";
    public static final String OUTPUT_TOPICS = "application output topics";
    public static final String MEND = "application mend";
    public static final String ID_PREFIX = "id of ";
    public static final String HISTORY_PREFIX = "application history ";
    public static final String WITNESS = HISTORY_PREFIX + "witness";
    public static final String PAUSE = HISTORY_PREFIX + "pause";
    public static final String DRAIN = HISTORY_PREFIX + "drain";
    public static final String ROLE = HISTORY_PREFIX + "role";

    private Keys() {}

    /** The groups of keys whose entries have the same life. */
    public enum Section {
        /** The descriptions in a {@link Deployment}. */
        STORES,
        /** The rest of a {@link Deployment}. */
        APPLICATION,
        /** What commands leave for instances. It outlasts a reset. */
        REQUESTS,
        /** Keys that are used once. */
        HISTORY
    }

    public static Section sectionOf(String key) {
        return switch (key) {
            case TOPICS, MARK, LEDGER, OUTPUTS, OUTPUT_TOPICS, CORRECTIONS, MEND -> Section.APPLICATION;
            case WITNESS, PAUSE, DRAIN, ROLE -> Section.REQUESTS;
            default -> {
                if (key.startsWith(HISTORY_PREFIX)) {
                    yield Section.HISTORY;
                }
                yield key.startsWith(ID_PREFIX) ? Section.APPLICATION : Section.STORES;
            }
        };
    }
}
