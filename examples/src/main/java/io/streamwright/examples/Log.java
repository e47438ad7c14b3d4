package io.streamwright.examples;

/** Sets log levels. Must be called before the affected loggers are created. */
public final class Log {
    private static final String LEVEL_OF_LIBRARY = "org.slf4j.simpleLogger.log.io.streamwright";
    private static final String LEVEL_OF_APPLICATION = LEVEL_OF_LIBRARY + ".runtime.StreamsApp";

    private static final String LEVEL_OF_HANDLERS = LEVEL_OF_LIBRARY + ".errors";
    private static final String LEVEL_OF_DROPS = LEVEL_OF_LIBRARY + ".task.fault";
    private static final String LEVEL_OF_TRANSACTIONS = LEVEL_OF_LIBRARY + ".transaction";

    private static final String LEVEL_OF_LATE_RECORDS = LEVEL_OF_LIBRARY + ".dsl.operator";

    private Log() {}

    /** Sets the library's log level to INFO if verbose, otherwise to WARN. */
    static void level(boolean verbose) {
        System.setProperty(LEVEL_OF_LIBRARY, verbose ? "info" : "warn");
        // The job reports an application failure itself, without the stack trace.
        System.setProperty(LEVEL_OF_APPLICATION, verbose ? "info" : "off");
    }

    /** Silences warnings about failed transactions, unless verbose, for jobs that inject failures. */
    public static void expectFailuresOfTransactions(boolean verbose) {
        System.setProperty(LEVEL_OF_TRANSACTIONS, verbose ? "info" : "error");
    }

    /** Silences warnings about dropped records, unless verbose, for jobs that report them. */
    public static void expectDroppedRecords(boolean verbose) {
        System.setProperty(LEVEL_OF_HANDLERS, verbose ? "info" : "error");
        System.setProperty(LEVEL_OF_DROPS, verbose ? "info" : "error");
    }

    /** Silences warnings about late records, unless verbose, for jobs that report them. */
    public static void expectLateRecords(boolean verbose) {
        System.setProperty(LEVEL_OF_LATE_RECORDS, verbose ? "info" : "error");
    }
}
