package io.streamwright.control;

import io.streamwright.log.client.LogAdmin;

/** The timing of the requests that running instances follow, on which they and the commands agree. */
public final class Requests {
    /** How long an instance pauses unless the request is renewed or withdrawn. */
    public static final long PAUSE_MS = 5_000;

    /** How long an instance expects a pause that was announced. */
    public static final long ANNOUNCEMENT_MS = 600_000;

    private Requests() {}

    /** The stages of a savepoint. Their names are stored. */
    public enum Stage {
        ANNOUNCED,
        PAUSED,
        ENDED
    }

    /** Returns how often an instance that expects no request looks for one. */
    public static long lookupIntervalMs(LogAdmin topics) {
        return topics.areMadeByOthers() ? 11_000 : 250;
    }
}
