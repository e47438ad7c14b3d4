package io.streamwright.store.window;

/** The changelog key formats of windows and sessions. */
public enum KeyForm {
    /** The {@link WindowKey} format. Retention applies to the window start. */
    WINDOW(0, WindowKey.SUFFIX_BYTES) {
        @Override
        public long timeOf(byte[] key) {
            return WindowKey.startOf(key);
        }

        @Override
        public int sequenceOf(byte[] key) {
            return WindowKey.sequenceOf(key);
        }

        @Override
        byte[] lowest(byte[] key, long timeMs) {
            return WindowKey.of(key, timeMs, 0);
        }

        @Override
        byte[] highest(byte[] key, long timeMs) {
            return WindowKey.of(key, timeMs, Integer.MAX_VALUE);
        }
    },

    /** The {@link SessionKey} format. Retention applies to the session end. */
    SESSION(1, SessionKey.SUFFIX_BYTES) {
        @Override
        public long timeOf(byte[] key) {
            return SessionKey.endOf(key);
        }

        @Override
        public int sequenceOf(byte[] key) {
            return 0;
        }

        @Override
        byte[] lowest(byte[] key, long timeMs) {
            return SessionKey.of(key, 0, timeMs);
        }

        @Override
        byte[] highest(byte[] key, long timeMs) {
            return SessionKey.of(key, Long.MAX_VALUE, timeMs);
        }
    };

    private final int code;
    private final int suffixBytes;

    KeyForm(int code, int suffixBytes) {
        this.code = code;
        this.suffixBytes = suffixBytes;
    }

    /** Returns the number that identifies this key format in a store's persisted metadata. */
    int code() {
        return code;
    }

    /** Returns how many bytes follow the serialized key. They start with the time. */
    public int suffixBytes() {
        return suffixBytes;
    }

    /**
     * Returns the window start or session end in a changelog key, which is the time to which retention applies. Also
     * accepts store keys, which have the same suffix.
     */
    public abstract long timeOf(byte[] key);

    /**
     * Returns the sequence number in a changelog key or store key, which distinguishes entries of the same key and
     * window in a store that retains duplicates; 0 for sessions.
     */
    public abstract int sequenceOf(byte[] key);

    /** Returns the lowest changelog key with this record key and time. */
    abstract byte[] lowest(byte[] key, long timeMs);

    /** Returns the highest changelog key with this record key and time. */
    abstract byte[] highest(byte[] key, long timeMs);
}
