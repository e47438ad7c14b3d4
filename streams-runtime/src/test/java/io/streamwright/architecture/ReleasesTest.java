package io.streamwright.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Outside package {@code migration} and the readers of byte formats, no class asks which release wrote something. Other code handles a value
 * that may be unknown, whatever the reason, so neither its names, its messages nor its comments have a release to speak of.
 */
final class ReleasesTest {
    /** Each reads bytes that have more than one version, and returns today's value. */
    private static final Set<String> READERS = Set.of("""
assign.GroupFormat change.replay.ReplayMark change.shadow.ShadowRecord dsl.operator.async.PendingRow
dsl.operator.foreignkey.ResponseDeserializer dsl.operator.foreignkey.SubscriptionSerde log.client.DeadLetterHeaders
log.embedded.execution.StoredTopic log.embedded.protocol.FieldReader log.embedded.storage.IntegrityCheck
log.embedded.storage.RocksFamilies log.kafka.MemberIdentity runtime.query.QueryFormat savepoint.Manifest
store.rocksdb.CheckpointFormat store.snapshot.SnapshotManifest store.window.Emitted store.window.WindowHeader
task.input.CommittedTime task.time.OperatorTime task.timer.StoredTimers task.timer.TimerContexts""".split("\\s+"));

    /** The tools that run other builds, or release this one. */
    private static final List<String> TOOLS = List.of("streams-runtime/harness", "streams-runtime/benchmarks");

    private static final Pattern RELEASE = Pattern.compile(
            "(?i:(earlier|older|old|former|previous|first|later|newer|future)[\\s*/]*releases?\\b|\\bthis[\\s*/]+release\\b|(earlier|older)[\\s*/]*builds?\\b)"
                    + "|(Earlier|Older|Former|Previous|First)Release|\\b(662b8c2|e77903f3|bdb322fd|d1334c59|43e9629b|c84da666|049d7639|1daf23ee)\\b");

    @Test
    void mainCode_speaksOfReleasesOnlyWhereItReadsTheirData() {
        List<String> mentions = SourceTree.main()
                .filter(file -> TOOLS.stream().noneMatch(file::isIn))
                .filter(file -> !nameOf(file).startsWith("migration.") && !READERS.contains(nameOf(file)))
                .flatMap(
                        file -> RELEASE.matcher(file.text()).results().map(found -> file.path() + ": " + found.group()))
                .toList();

        assertThat(mentions).isEmpty();
    }

    @Test
    void formerFormatsOfTheRecord_areReadOnlyWhereItsBytesArrive() {
        Pattern reader = Pattern.compile("import io\\.streamwright\\.migration\\.Older");

        assertThat(SourceTree.main()
                        .filter(file -> reader.matcher(file.text()).find())
                        .map(ReleasesTest::nameOf))
                .containsExactlyInAnyOrder("control.topic.DeploymentImage", "savepoint.Manifest");
    }

    @Test
    void everyListedReader_exists() {
        assertThat(SourceTree.main().map(ReleasesTest::nameOf)).containsAll(READERS);
    }

    private static String nameOf(SourceFile file) {
        return (file.packageName() + "." + file.path().getFileName()).replaceAll("^io\\.streamwright\\.|\\.java$", "");
    }
}
