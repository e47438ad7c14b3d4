package io.streamwright.control;

/** The keys of the deployment topic. */
public final class Keys {
    public static final String PREFIX = "/";
    public static final String DRAIN = "/drain";
    public static final String ROLE = "/role";
    public static final String PAUSE = "/pause";
    public static final String INHERITED = "/inherited";

    static final String HISTORY_PREFIX = "/history/";
    static final String STATE_PREFIX = "/record/state/";
    static final String GRAPH_PREFIX = "/record/graph/";
    static final String ID_PREFIX = "/record/id/";
    static final String CONSUMED_PREFIX = "/record/consumed/";
    static final String FILL = "/record/fill";
    static final String GAPS = "/record/gaps";
    static final String EDITS = "/record/edits";
    static final String MARK = "/record/mark";
    static final String OUTPUTS = "/record/outputs";
    static final String CORRECTIONS = "/record/corrections";
    static final String OUTPUT_TOPICS = "/record/output-topics";
    static final String MEND = "/record/mend";

    public static final String TOPICS = "/record/topics";

    private Keys() {}

    /** The groups of keys whose entries have the same life. */
    public enum Section {
        /** The parts of a {@link Deployment}. */
        RECORD,
        /** What commands leave for instances and for each other. It outlasts a reset. */
        REQUESTS,
        /** Keys that are used once. */
        HISTORY
    }

    public static Section sectionOf(String key) {
        return switch (key) {
            case DRAIN, ROLE, PAUSE, INHERITED -> Section.REQUESTS;
            default -> key.startsWith(HISTORY_PREFIX) ? Section.HISTORY : Section.RECORD;
        };
    }
}
