package io.streamwright.log.embedded.storage;

/** Whether the embedded log's commits survive a crash of the machine, or only of the process. */
public enum FlushMode {
    /** Survives a machine crash: the write reaches the disk before it completes. */
    SYNC,
    /** Survives only a process crash: the operating system flushes the write later. */
    OS
}
