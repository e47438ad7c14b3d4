package io.streamwright.log.client;

import java.util.regex.Pattern;

/**
 * Names the transactional ids of shared committers: {@code <application>-<instance>-committer-<number>}. The instance's
 * part has no hyphen, so an id of {@code shop-eu} is never one of {@code shop}.
 */
public final class CommitterIds {
    private static final String SUFFIX = "-[^-]*-committer-[0-9]+";

    private CommitterIds() {}

    /** Returns the start of an instance's ids. A {@code group.instance.id} cannot contain a tilde. */
    public static String prefix(String applicationId, String instance) {
        return applicationId + "-" + instance.replace('-', '~') + "-committer-";
    }

    /** Returns a regular expression for the ids of an application, which brokers understand too. */
    public static String patternOf(String applicationId) {
        return Pattern.quote(applicationId) + SUFFIX;
    }

    /** Returns the id under which all commands write for an application. No instance opens it. */
    public static String ofCommands(String applicationId) {
        return applicationId + "-reset";
    }
}
