package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.change.shadow.Copies;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.topology.ShadowTopics;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A shadow's copies on clusters that limit how long a topic keeps records and tombstones. */
final class LimitedCopiesTest {
    private static final String TOMBSTONES = "delete.retention.ms";
    private static final ShadowTopics NAMES = new ShadowTopics("next");
    private static final String COPY = NAMES.copyOf("out");

    /** A limit of 0 lets nobody set the tombstone retention. */
    @ParameterizedTest
    @CsvSource({
        "compact,          9223372036854775807,          ,         , 3155695200000",
        "compact,          60566400000,                  ,         , 31556952000",
        "'compact,delete', 60566400000,         604800000,         , 31556952000",
        "compact,          604800000,           604800000,         , 604800000",
        "compact,          604800000,                    ,         ,",
        "compact,          0,                            ,         ,",
        "compact,          0,                            , 86400000,",
        "'compact,delete', 0,                            , 86400000,"
    })
    void clusterLimitsRetention_copyIsCompactedAndKeepsTombstonesAsLongAsAllowed(
            String policy, long limitMs, String ownMs, String maxRetentionMs, String expectedMs) {
        var service = new RestrictedLog();
        Predicate<Map<String, String>> keepsTombstones =
                settings -> Long.parseLong(settings.getOrDefault(TOMBSTONES, "-1")) <= limitMs;
        service.policy =
                keepsTombstones.and(settings -> maxRetentionMs == null || !"-1".equals(settings.get("retention.ms")));
        Map<String, String> common = new HashMap<>();
        common.compute(TOMBSTONES, (name, none) -> ownMs);
        common.compute("retention.ms", (name, none) -> maxRetentionMs);
        try (EngineLog log = LogProviders.open("memory:" + UUID.randomUUID(), Map.of())) {
            log.topics().create(new TopicSpec("out", 2, Map.of("cleanup.policy", policy)));
            var creation = new TopicCreation(service.around(log).topics(), common);
            // A restore checks the copies that it creates in this way.
            TopicSpec ofRestore = creation.accepted(
                    new TopicSpec(COPY, 2, Copies.settingsFor(Map.of("cleanup.policy", policy), creation)));

            assertThat(new Copies(NAMES, creation).create("out")).isTrue();

            assertThat(log.topics().describe(COPY)).contains(ofRestore);
            assertThat(ofRestore.config())
                    .containsEntry("cleanup.policy", policy)
                    .containsEntry("retention.ms", maxRetentionMs == null ? "-1" : maxRetentionMs);
            assertThat(ofRestore.config().get(TOMBSTONES)).isEqualTo(expectedMs);
        }
    }

    @Nested
    final class Switches extends SwitchFixture {
        @ParameterizedTest
        @CsvSource({"0, true", "31556952000, false"})
        void shadowHasBegunWithASavepoint_asksOnlyIfTombstonesCanHaveExpired(long keptMs, boolean asks) {
            startOriginal(sums(in -> in), 111);
            restore(saveRunning(original));
            startShadow(sums(in -> in));
            topicsOfTool = topics ->
                    Proxies.mapping(LogAdmin.class, topics, "tombstoneRetentionMs", any -> OptionalLong.of(keptMs));
            ShadowSwitch correcting = tool().correcting(Set.of("out"));

            if (asks) {
                assertThatThrownBy(correcting::plan).hasMessageContainingAll("--accept partial-correction", TOMBSTONES);
            } else {
                run(correcting);
            }
        }

        @Test
        void shadowHasReadAllInput_needsNoTombstones() {
            startOriginal(sums(in -> in), 111);
            startShadow(sums(in -> in));
            topicsOfTool = topics ->
                    Proxies.mapping(LogAdmin.class, topics, "tombstoneRetentionMs", any -> OptionalLong.of(0));

            run(tool().correcting(Set.of("out")));

            assertThat(values("out")).containsExactly(111L);
        }

        @Test
        void retentionHasDeletedRowsOfTheCopy_asksBeforeACorrectionDeletesThem() {
            startOriginal(sums(in -> in), 111);
            startShadow(sums(in -> in));
            LogAdmin topics = original.cluster().topics();
            topics.deleteRecordsBefore(topics.stableOffsets(Set.of(new TopicPartition(COPY, 0))));

            assertThatThrownBy(() -> run(tool().correcting(Set.of("out"))))
                    .hasMessageContainingAll("--accept partial-correction", "retention has deleted");

            assertThat(values("out")).containsExactly(111L);
        }
    }
}
