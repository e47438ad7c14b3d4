package io.streamwright.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Released formats are made of these bytes. */
final class EncodingsTest {
    private static final HexFormat HEX = HexFormat.of();

    @ParameterizedTest
    @CsvSource({"0, 00", "127, 7f", "128, 8001", "300, ac02", "2147483647, ffffffff07", "-1, ffffffffffffffffff01"})
    void unsignedVarint_hasItsReleasedBytes(long value, String hex) {
        assertThat(varint(value)).isEqualTo(hex);
        assertThat(Varints.sizeOf(value)).isEqualTo(hex.length() / 2);
        assertThat(Varints.read(buffer(hex))).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({"0, 00", "-1, 01", "1, 02", "-64, 7f", "64, 8001", "-9223372036854775808, ffffffffffffffffff01"})
    void signedVarint_hasItsReleasedBytes(long value, String hex) {
        assertThat(varint(Varints.zigzag(value))).isEqualTo(hex);
        assertThat(Varints.readSigned(buffer(hex))).isEqualTo(value);
    }

    @Test
    void fields_haveTheirReleasedBytes() {
        Header[] headers = {new RecordHeader("h", null), new RecordHeader("", new byte[] {7})};
        ByteArrayDataOutput out = ByteStreams.newDataOutput();

        FieldBytes.writeText(out, "\u00e9");
        FieldBytes.write(out, headers);

        String hex = "00000002c3a9" + "00000002" + "0000000168" + "ffffffff" + "00000000" + "0000000107";
        assertThat(HEX.formatHex(out.toByteArray())).isEqualTo(hex);
        ByteBuffer in = buffer(hex);
        assertThat(FieldBytes.readText(in)).isEqualTo("\u00e9");
        assertThat(FieldBytes.readHeaders(in)).isEqualTo(headers);
    }

    @Test
    void fieldsInABufferOrHash_haveTheirReleasedBytes() {
        ByteBuffer out = FieldBytes.put(FieldBytes.put(ByteBuffer.allocate(9), null), new byte[] {7});
        Hasher hasher = FieldBytes.hash(FieldBytes.hash(Hashing.sha256().newHasher(), null), new byte[] {7});

        assertThat(HEX.formatHex(out.array())).isEqualTo("ffffffff" + "0000000107");
        assertThat(hasher.hash()).isEqualTo(Hashing.sha256().hashBytes(HEX.parseHex("ffffffff" + "0100000007")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0000000207", "7fffffff", "fffffffe"})
    void impossibleLength_isRefused(String hex) {
        assertThatThrownBy(() -> FieldBytes.readBytes(buffer(hex))).isInstanceOf(BufferUnderflowException.class);
        assertThatThrownBy(() -> FieldBytes.readHeaders(buffer(hex))).isInstanceOf(BufferUnderflowException.class);
    }

    private static String varint(long value) {
        var out = new ByteArrayOutputStream();
        Varints.write(out, value);
        return HEX.formatHex(out.toByteArray());
    }

    private static ByteBuffer buffer(String hex) {
        return ByteBuffer.wrap(HEX.parseHex(hex));
    }
}
