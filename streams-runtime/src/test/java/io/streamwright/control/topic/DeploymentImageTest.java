package io.streamwright.control.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Lists;
import io.streamwright.control.Cut;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.Events;
import io.streamwright.control.Keys;
import io.streamwright.control.RandomEntries;
import io.streamwright.control.Requests;
import io.streamwright.control.topic.DeploymentImage.Presence;
import io.streamwright.control.topic.DeploymentImage.Role;
import io.streamwright.log.LogRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how entries fold, and whom damaged or unknown ones stop. */
final class DeploymentImageTest {
    private static final String SEEDS = "io.streamwright.control.RandomEntries#seeds";
    private static final String ORPHAN =
            "shape=repartition topic\ntopic=\ntopic.id=\nwritten.to=\ninputs=\nsources=\norphaned=true\n";
    private static final DeploymentImage NONE = new DeploymentImage("app", Presence.UNLISTED, false);
    private static final Entry.Retirement RETIREMENT = new Entry.Retirement("next", Set.of());
    private static final Entry.Drain CUT =
            new Entry.Drain(7, Map.of(), Set.of(), Optional.of(new Cut("next", false, ImmutableTable.of())));

    private final List<LogRecord> records = new ArrayList<>();
    private long endOffset;

    @ParameterizedTest(name = "seed={0}")
    @MethodSource(SEEDS)
    void compactedUpToAnyOffset_givesTheSameImage(long seed) {
        addHistory(new Random(seed));
        List<Object> whole = contentOf(image());

        for (int cleaned = 0; cleaned <= records.size(); cleaned++) {
            for (boolean keepsTombstones : List.of(true, false)) {
                assertThat(contentOf(NONE.with(compacted(cleaned, keepsTombstones), endOffset)))
                        .isEqualTo(whole);
            }
        }
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource(SEEDS)
    void foldedInBatches_givesTheSameImage_andLeavesEarlierOnesAlone(long seed) {
        var random = new Random(seed);
        addHistory(random);

        DeploymentImage followed = NONE;
        for (List<LogRecord> batch : Lists.partition(records, 1 + random.nextInt(7))) {
            DeploymentImage earlier = followed;
            List<Object> before = contentOf(earlier);
            followed = earlier.with(batch, 0);
            assertThat(contentOf(earlier)).isEqualTo(before);
            Map<String, Entry> changed = new HashMap<>(earlier.deployment().entries());
            earlier.deployment().changesTo(followed.deployment()).forEach(entry -> changed.put(entry.key(), entry));
            assertThat(Deployment.of(changed.values())).isEqualTo(followed.deployment());
        }

        assertThat(contentOf(followed.with(List.of(), endOffset))).isEqualTo(contentOf(image()));
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource(SEEDS)
    void valueIsMangled_otherSectionsStayAsTheyWere(long seed) {
        var random = new Random(seed);
        addHistory(random);
        DeploymentImage before = image();
        var entries = new RandomEntries(random);

        for (int drawn = 0; drawn < 100; drawn++) {
            Entry entry = entries.next();
            String value = Objects.requireNonNullElse(entry.value(), "");
            int at = random.nextInt(value.length() + 1);
            String mangled =
                    value.substring(0, at) + entries.text() + (random.nextBoolean() ? value.substring(at) : "");
            DeploymentImage after = before.with(List.of(recordOf(entry.key(), mangled)), 0);

            for (Keys.Section other : EnumSet.complementOf(EnumSet.of(Keys.sectionOf(entry.key())))) {
                assertThat(contentOf(after, other)).isEqualTo(contentOf(before, other));
            }
        }
    }

    @Test
    void olderDescriptionIsDamagedOrHasNoKey_isIgnoredAndNeverRemoved() {
        add("s", ORPHAN.strip());
        add("s", "junk");
        add("other", "junk");
        add(null, "junk");

        assertThat(image().deployment().descriptions()).containsOnlyKeys("s");
        assertThat(image().conversion())
                .filteredOn(Entry.Removal.class::isInstance)
                .containsExactly(new Entry.Removal("s"));
    }

    @Test
    void olderEntriesHaveLostTheirContent_countAsAbsent_andAreRemoved() {
        add("id of in", "7");
        List.of("application topics", "application mark", "application ledger", "id of in")
                .forEach(key -> add(key, "junk"));
        Deployment deployment = image().deployment();

        assertThat(deployment.topics()).isEmpty();
        assertThat(deployment.mark()).isEmpty();
        assertThat(image().inherited().ledgerId()).isEmpty();
        assertThat(deployment.topicIds()).isEmpty();
        assertThat(image().conversion())
                .filteredOn(Entry.Removal.class::isInstance)
                .hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"application topics", Keys.TOPICS, "/later"})
    void partIsDamaged_recordIsRefused(String key) {
        add(key, ORPHAN + "junk");

        assertThatIllegalArgumentException().isThrownBy(image()::deployment);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"future 1", "former 3 7 future", "savepoint x", "begin"})
    void eventIsUnknownOrDamaged_stopsOnlyReadersOfTheWholeHistory(String value) {
        add("application history 1", "former 2 7 rewind 0 false");
        add("application history 2", value);
        Events events = image().events();

        assertThat(events.lastRewindId()).isEqualTo("application history 1");
        assertThat(events.grownInputs()).isEmpty();
        assertThat(events.lastReplays()).isEmpty();
        assertThatIllegalArgumentException().isThrownBy(events::requireReadable);
    }

    @Test
    void rewindAndGrowthAreDamaged_aShadowOverlooksNeither() {
        add("application history 1", "rewind x");
        add("application history 2", "grown in");

        assertThat(image().events().lastRewindId()).isEqualTo("application history 1");
        assertThatIllegalArgumentException().isThrownBy(image().events()::grownInputs);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "future 1")
    void olderDrainAndRoleAreUnknown_drainEnds_andRoleStays(String value) {
        add(CUT);
        add(new Entry.Live());
        add("application history drain", value);
        add("application history role", value);

        assertThat(image().drain()).isEmpty();
        assertThat(image().role()).isEqualTo(Role.TAKEN_OVER);
    }

    @ParameterizedTest
    @CsvSource({"application history drain, drain x", "application history role, retired", "/drain, x", "/role, x"})
    void drainOrRoleIsDamaged_bothAreRefused(String name, String value) {
        add(name, value);

        assertThatIllegalArgumentException().isThrownBy(image()::drain);
        assertThatIllegalArgumentException().isThrownBy(image()::role);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PAUSED x", "FUTURE 0"})
    void pauseIsDamagedOrUnknown_stopsOnlyInstances(String value) {
        add(Keys.PAUSE, value);
        DeploymentImage image = image();

        assertThat(image.role()).isEqualTo(Role.PRODUCTION);
        assertThatIllegalArgumentException().isThrownBy(() -> image.stageAt(0));
    }

    @Test
    void pause_isRenewedOnlyByItsOwnEntry() {
        var pause = new Entry.Pause(Requests.Stage.PAUSED, 0);
        add(pause);
        DeploymentImage paused = image();

        add(CUT);
        assertThat(image().stageSince(paused)).isEmpty();
        add(pause);
        assertThat(image().stageSince(paused)).contains(Requests.Stage.PAUSED);
    }

    @Test
    void shadow_takesOver_andIsRetiredForGood() {
        var shadow = new DeploymentImage("app", Presence.READ, true);
        assertThat(shadow.role()).isEqualTo(Role.SHADOW);

        add(new Entry.Live());
        assertThat(shadow.with(records, endOffset).role()).isEqualTo(Role.TAKEN_OVER);

        List.of(CUT, RETIREMENT, new Entry.Resume()).forEach(this::add);
        assertThat(image().isLive()).isTrue();
        assertThat(image().lastCut()).contains(CUT);

        add(new Entry.Live());
        assertThat(shadow.with(records, endOffset).role()).isEqualTo(Role.RETIRED);
    }

    /** No command writes a role behind a retirement. */
    private void addHistory(Random random) {
        var entries = new RandomEntries(random);
        boolean isRetired = false;
        for (int left = 5 + random.nextInt(60); left > 0; left--) {
            Entry entry = entries.next();
            if (!isRetired || !entry.key().equals(Keys.ROLE)) {
                add(entry);
            }
            isRetired |= entry instanceof Entry.Retirement;
            endOffset += random.nextInt(3); // end markers and aborted records
        }
    }

    private List<LogRecord> compacted(int count, boolean keepsTombstones) {
        Map<String, LogRecord> latest = new HashMap<>();
        records.subList(0, count).forEach(record -> latest.put(new String(record.key(), UTF_8), record));
        return Stream.concat(
                        latest.values().stream().filter(record -> keepsTombstones || record.value() != null),
                        records.stream().skip(count))
                .sorted(Comparator.comparingLong(LogRecord::offset))
                .toList();
    }

    private static List<Object> contentOf(DeploymentImage image) {
        return List.of(
                image.offset(),
                Stream.of(Keys.Section.values())
                        .map(section -> contentOf(image, section))
                        .toList());
    }

    private static Object contentOf(DeploymentImage image, Keys.Section section) {
        return switch (section) {
            case RECORD -> image.deployment();
            case REQUESTS ->
                List.of(image.role(), image.retirement(), image.drain(), image.stageAt(0), image.inherited());
            case HISTORY -> image.events();
        };
    }

    private DeploymentImage image() {
        return NONE.with(records, endOffset);
    }

    private void add(Entry entry) {
        add(entry.key(), entry.value());
    }

    private void add(String key, String value) {
        records.add(recordOf(key, value));
        endOffset++;
    }

    private LogRecord recordOf(String key, String value) {
        return new LogRecord(
                endOffset,
                1_000 + endOffset,
                key == null ? null : key.getBytes(UTF_8),
                value == null ? null : value.getBytes(UTF_8),
                LogRecord.NO_HEADERS);
    }
}
