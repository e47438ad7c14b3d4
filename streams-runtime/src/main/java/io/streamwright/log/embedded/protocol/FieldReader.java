package io.streamwright.log.embedded.protocol;

import com.google.common.base.Enums;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.bytes.Varints;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Decodes the fields that a {@link FieldWriter} wrote, in the same order. Not thread-safe. */
public final class FieldReader {
    private final ByteBuffer in;
    private final String what;
    private final int kind;

    /**
     * Starts decoding a stored metadata record by reading its first two bytes, the format version and the record type.
     *
     * @param what describes the record in error messages
     * @throws UnreadableRecordException if the version is not {@code knownVersion}
     */
    public FieldReader(byte[] bytes, String what, int knownVersion) {
        this.in = ByteBuffer.wrap(bytes);
        this.what = what;
        int version = readByte();
        if (version != knownVersion) {
            throw new UnreadableRecordException(what + " has format version " + version
                    + ", this release reads version " + knownVersion + "; open the log with the release that wrote it");
        }
        this.kind = readByte();
    }

    public int kind() {
        return kind;
    }

    /** Returns a byte as a number from 0 to 255. */
    public int readByte() {
        if (!in.hasRemaining()) {
            throw endsEarly();
        }
        return Byte.toUnsignedInt(in.get());
    }

    public long readLong() {
        try {
            return Varints.read(in);
        } catch (BufferUnderflowException e) {
            throw endsEarly();
        } catch (IllegalArgumentException e) {
            throw new UnreadableRecordException(
                    what + " holds a number of more than 64 bits before byte " + in.position());
        }
    }

    private UnreadableRecordException endsEarly() {
        return new UnreadableRecordException(what + " ends after " + in.limit() + " bytes, in the middle of a field");
    }

    /** Reads a varint, which must be between 0 and {@code Integer.MAX_VALUE}. */
    public int readInt() {
        long value = readLong();
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new UnreadableRecordException(what + " holds " + value + " before byte " + in.position()
                    + " where a number from 0 to " + Integer.MAX_VALUE + " belongs");
        }
        return (int) value;
    }

    /** Reads the length of a collection or string, and checks that at least one byte per element is left. */
    public int readCount() {
        int count = readInt();
        if (count > in.remaining()) {
            throw new UnreadableRecordException(
                    what + " announces " + count + " elements where " + in.remaining() + " bytes are left");
        }
        return count;
    }

    public boolean readBoolean() {
        return readByte() != 0;
    }

    public String readString() {
        return new String(FieldBytes.takeRequired(in, readCount()), StandardCharsets.UTF_8);
    }

    /** Reads a string and returns the enum constant of that name. */
    public <E extends Enum<E>> E readEnum(Class<E> type) {
        String name = readString();
        return Enums.getIfPresent(type, name)
                .toJavaUtil()
                .orElseThrow(() -> unreadable(type.getSimpleName() + " " + name));
    }

    /** Checks that nothing is left to read. */
    public void finish() {
        if (in.hasRemaining()) {
            throw new UnreadableRecordException(what + " has " + in.remaining() + " bytes behind its last field");
        }
    }

    public UnreadableRecordException unknownKind() {
        return unreadable("a record of kind " + kind);
    }

    /** Returns an exception for an unrecognized value. */
    public UnreadableRecordException unreadable(String found) {
        return new UnreadableRecordException(what + " holds " + found + " before byte " + in.position()
                + ", which this release does not know; open the log with the release that wrote it");
    }
}
