package io.streamwright.log.embedded.protocol;

import io.streamwright.bytes.Varints;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Encodes a record of the embedded log's metadata field by field, with numbers as varints. Not thread-safe. */
public final class FieldWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream(64);

    /** Begins a record with its format version and kind. */
    public FieldWriter(int version, int kind) {
        writeByte(version);
        writeByte(kind);
    }

    /** Writes the lowest eight bits. */
    public FieldWriter writeByte(int value) {
        out.write(value);
        return this;
    }

    /** Writes an unsigned varint; a negative value takes ten bytes. */
    public FieldWriter writeLong(long value) {
        Varints.write(out, value);
        return this;
    }

    /** Writes a number that is not negative. */
    public FieldWriter writeInt(int value) {
        if (value < 0) {
            throw new IllegalArgumentException("negative number in a state record: " + value);
        }
        return writeLong(value);
    }

    public FieldWriter writeBoolean(boolean value) {
        return writeByte(value ? 1 : 0);
    }

    public FieldWriter writeString(String value) {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        writeInt(utf8.length);
        out.writeBytes(utf8);
        return this;
    }

    /** Writes a constant by its name. */
    public FieldWriter writeEnum(Enum<?> constant) {
        return writeString(constant.name());
    }

    /** Returns a copy of what was written. */
    public byte[] toBytes() {
        return out.toByteArray();
    }
}
