package io.streamwright.control;

/** The keys of the deployment topic. Any other key is the name of a {@link StateDescription}. */
final class Keys {
    static final String TOPICS = "application topics";
    static final String MARK = "application mark";
    static final String LEDGER = "application ledger";
    static final String OUTPUTS = "application outputs";
    static final String CORRECTIONS = "application corrections";
    static final String OUTPUT_TOPICS = "application output topics";
    static final String MEND = "application mend";
    static final String ID_PREFIX = "id of ";
    static final String HISTORY_PREFIX = "application history ";
    static final String WITNESS = HISTORY_PREFIX + "witness";
    static final String PAUSE = HISTORY_PREFIX + "pause";
    static final String DRAIN = HISTORY_PREFIX + "drain";
    static final String ROLE = HISTORY_PREFIX + "role";

    private Keys() {}

    /** The groups of keys whose entries have the same life. */
    enum Section {
        /** The descriptions in a {@link Deployment}. */
        STORES,
        /** The rest of a {@link Deployment}. */
        APPLICATION,
        /** What commands leave for instances. It outlasts a reset. */
        REQUESTS,
        /** Keys that are used once. */
        HISTORY
    }

    static Section sectionOf(String key) {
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
