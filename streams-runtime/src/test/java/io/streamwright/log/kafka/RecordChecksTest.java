package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.HashCode;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordChecksTest {
    @ParameterizedTest
    @CsvSource({"traceparent,true", "X-B3-SpanId,true", "schema-id,false"})
    void retryWithAnotherHeaderValue_isTheSameRecordOnlyForATraceContext(String header, boolean isSame) {
        assertThat(fingerprint(header, 1).equals(fingerprint(header, 2))).isEqualTo(isSame);
    }

    private static HashCode fingerprint(String header, int value) {
        return RecordChecks.fingerprint(
                "out",
                0,
                null,
                null,
                new RecordHeaders().add(header, new byte[] {(byte) value}).toArray());
    }
}
