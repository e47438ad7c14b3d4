package io.streamwright.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that every released type and member of this module still exists. */
class ReleasedJdbcApiTest {
    @ParameterizedTest
    @CsvSource({"bdb322fd, 20", "d1334c59, 24", "43e9629b, 24", "c84da666, 24"})
    void everyReleasedTypeAndMember_stillExists(String release, int lines) throws IOException {
        List<String> released = Release.api(release + "-jdbc");

        assertThat(released).hasSize(lines);
        assertThat(Release.missing(released)).isEmpty();
    }
}
