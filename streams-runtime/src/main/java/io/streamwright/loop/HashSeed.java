package io.streamwright.loop;

import java.security.SecureRandom;

/** A random seed for in-memory hash tables, so that colliding keys cannot be prepared in advance. No result depends on it. */
public final class HashSeed {
    /** The seed of this process. */
    public static final long VALUE = new SecureRandom().nextLong();

    private HashSeed() {}
}
