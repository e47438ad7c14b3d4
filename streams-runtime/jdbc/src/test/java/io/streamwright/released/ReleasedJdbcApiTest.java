package io.streamwright.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that every released type and member of this module still exists. */
class ReleasedJdbcApiTest {
    @Test
    void everyReleasedTypeAndMember_stillExists() throws IOException {
        List<String> released = Release.api("bdb322fd-jdbc");

        assertThat(released).hasSize(20);
        assertThat(Release.missing(released)).isEmpty();
    }
}
