package io.streamwright.control;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Says that a restore, rescale or reset has begun and not finished, so that the application has only part of its state.
 *
 * <p>One transaction puts it in two places. Every instance may read the metadata of its input offsets, whatever its ACLs. The
 * deployment topic outlasts those offsets.
 *
 * @param savepointMs when the savepoint that is being written was created; 0 for a reset, or if unknown
 */
public record RepairMark(Command command, long savepointMs) {
    private static final Pattern TEXT =
            Pattern.compile("^unfinished=(RESTORE|RESCALE|RESET|PARTIAL_RESET) (\\d{1,18});");

    /** The names of the constants are stored. */
    public enum Command {
        RESTORE,
        RESCALE,
        RESET,
        PARTIAL_RESET
    }

    /** Returns the mark with which a text begins. */
    public static Optional<RepairMark> parse(String text) {
        return TEXT.matcher(text)
                .results()
                .findFirst()
                .map(found -> new RepairMark(Command.valueOf(found.group(1)), Long.parseLong(found.group(2))));
    }

    public static String removeFrom(String metadata) {
        return TEXT.matcher(metadata).replaceFirst("");
    }

    public boolean isOfReset() {
        return command == Command.RESET || command == Command.PARTIAL_RESET;
    }

    public String toText() {
        return "unfinished=" + command + " " + savepointMs + ";";
    }

    public String explain(String applicationId) {
        return "application " + applicationId + " has only part of its state, because "
                + (isOfReset() ? "a reset" : "a rescale or the restore of a savepoint")
                + " has not finished. If it was interrupted, run it again";
    }
}
