package io.streamwright.log.embedded.storage;

/** The durability of synced writes. */
public enum FlushMode {
    /** Survives a machine crash: the write reaches the disk before it completes. */
    SYNC,
    /** Survives only a process crash: the operating system flushes the write later. */
    OS
}
