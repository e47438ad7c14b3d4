package io.streamwright.log.embedded.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * The content of the {@code log.marker} file: the id and write count that the RocksDB database beside it must have. A
 * mismatch reveals lost commits or a replaced database.
 *
 * @param acknowledgedWrites the number of writes up to the last one that a client was told of
 * @param syncedWrites how many of them survive a machine crash; fewer only with {@link FlushMode#OS}
 * @param bootId identifies the run of the operating system that acknowledged them
 */
record LogMarker(int format, String logId, State state, long acknowledgedWrites, long syncedWrites, String bootId) {
    /** The current version of the storage format. Version 1 had no marker file, log id or write counters. */
    static final int FORMAT = 2;
    /** The size of one encoded entry in the {@code log.marker} file: one disk sector. */
    static final int BYTES = 512;

    private static final String UNKNOWN_BOOT = "unknown";
    private static final String THIS_BOOT = readBootId();
    private static final Pattern TEXT = Pattern.compile(
            "(streamwright-log format=(\\d{1,9}) id=(\\S+) state=([A-Z]+) acknowledged=(\\d{1,18}) synced=(\\d{1,18}) boot=(\\S+)) crc=(\\d{1,10})\\s*");

    enum State {
        /** The log is being created: its database may not exist yet, and has no data. */
        CREATING,
        /** The database predates marker files (storage format 1), and may lack the log id. */
        UPGRADING,
        /** A backup or repair is filling the directory, or was interrupted. */
        INCOMPLETE,
        READY
    }

    static LogMarker ofNewId(State state) {
        return of(Uuid.randomUuid().toString(), state, 0);
    }

    static LogMarker of(String logId, State state, long syncedWrites) {
        return new LogMarker(FORMAT, logId, state, syncedWrites, syncedWrites, THIS_BOOT);
    }

    private static String readBootId() {
        try {
            String id =
                    Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
            return id.matches("\\S{1,64}") ? id : UNKNOWN_BOOT;
        } catch (IOException notLinux) {
            return UNKNOWN_BOOT;
        }
    }

    LogMarker acknowledging(long writes, FlushMode flush) {
        return new LogMarker(format, logId, state, writes, flush == FlushMode.SYNC ? writes : syncedWrites, THIS_BOOT);
    }

    /**
     * Returns how many writes the database must hold: all acknowledged ones, or only the synced ones if the machine may
     * have rebooted.
     */
    long requiredWrites() {
        return bootId.equals(THIS_BOOT) && !bootId.equals(UNKNOWN_BOOT) ? acknowledgedWrites : syncedWrites;
    }

    byte[] encode() {
        String text = "streamwright-log format=" + format + " id=" + logId + " state=" + state + " acknowledged="
                + acknowledgedWrites + " synced=" + syncedWrites + " boot=" + bootId;
        String line = text + " crc=" + checksum(text);
        return (line + " ".repeat(BYTES - 1 - line.length()) + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** Parses one entry of the {@code log.marker} file; empty if it is malformed or its checksum is wrong. */
    static Optional<LogMarker> decode(byte[] bytes) {
        Matcher fields = TEXT.matcher(new String(bytes, StandardCharsets.US_ASCII));
        if (!fields.matches() || checksum(fields.group(1)) != Long.parseLong(fields.group(8))) {
            return Optional.empty();
        }
        return Optional.of(new LogMarker(
                Integer.parseInt(fields.group(2)),
                fields.group(3),
                State.valueOf(fields.group(4)),
                Long.parseLong(fields.group(5)),
                Long.parseLong(fields.group(6)),
                fields.group(7)));
    }

    private static long checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.US_ASCII));
        return crc.getValue();
    }
}
