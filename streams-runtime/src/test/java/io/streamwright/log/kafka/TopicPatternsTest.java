package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A combined regular expression matches the union of its parts. */
final class TopicPatternsTest {
    @Test
    void namesAreTakenAsTheyAre_andExpressionsKeepTheirFlags() {
        Pattern all = TopicPatterns.anyOf(
                Set.of("a.b"),
                List.of(
                        Pattern.compile("x|orders-\\d", Pattern.CASE_INSENSITIVE),
                        Pattern.compile("c+", Pattern.LITERAL),
                        Pattern.compile("y")));

        assertThat(Set.of("a.b", "X", "Orders-1", "c+", "y")).allMatch(name -> matches(all, name));
        assertThat(Set.of("a-b", "orders-12", "cc", "Y")).noneMatch(name -> matches(all, name));
    }

    private static boolean matches(Pattern pattern, String name) {
        return pattern.matcher(name).matches();
    }
}
