package io.streamwright.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that every released type and member of the API and the runtime still exists. */
class ReleasedApiTest {
    @ParameterizedTest
    @CsvSource({
        "662b8c2, 2715",
        "e77903f3, 3338",
        "bdb322fd, 3540",
        "d1334c59, 3739",
        "43e9629b, 3817",
        "c84da666, 3895"
    })
    void everyReleasedTypeAndMember_stillExists(String release, int lines) throws IOException {
        List<String> released = Release.api(release);

        assertThat(released).hasSize(lines);
        assertThat(Release.missing(released)).isEmpty();
    }

    @Test
    void absentOrInaccessibleNames_areReported() {
        List<String> names = List.of(
                "io.streamwright.NoSuchType",
                "io.streamwright.Topology void describe()",
                "io.streamwright.runtime.Worker");

        assertThat(Release.missing(names)).isEqualTo(names);
    }
}
