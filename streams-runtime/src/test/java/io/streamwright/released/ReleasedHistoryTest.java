package io.streamwright.released;

import static io.streamwright.replay.DeadLetter.Status.REPLAYED;
import static io.streamwright.replay.DeadLetter.Status.VOID;
import static io.streamwright.replay.DeadLetter.Status.WAITING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.History;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.migration.LedgerTopic;
import io.streamwright.replay.DeadLetter;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the ledger of release 43e9629b keeps its meaning. That build saved a sum, skipped a record, and restored the savepoint.
 * It then skipped two records of the input and two behind a repartition, and replayed one of each.
 */
class ReleasedHistoryTest {
    private static final String ID = "released-replay";
    private static final RestoreOptions OVERWRITING = RestoreOptions.defaults().overwriting();

    @TempDir
    private Path directory;

    private Map<String, String> settings;
    private EngineLog log;

    @BeforeEach
    void openArchive() throws IOException {
        Release.unzip("state-43e9629b-history.zip", directory);
        String address = "embedded:" + directory.resolve("replay/log");
        settings = Map.of(
                "application.id", ID, "bootstrap.servers", address, "errors.dead.letter.queue.topic.name", "dead");
        log = LogProviders.open(address, Map.of());
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    void commandsRun_ledgerIsImportedOnce_andStatusesStay() {
        List<DeadLetter.Status> before = statuses();
        long ledgerEnd = LedgerTopic.endOffset(log.topics(), ID);

        Savepoints.of(settings).restore(save(), OVERWRITING);

        assertThat(statuses()).isEqualTo(before).containsExactlyInAnyOrder(VOID, REPLAYED, REPLAYED, WAITING, WAITING);
        assertThat(countReplayable()).isEqualTo(2);
        assertThat(entries())
                .filteredOn(entry -> entry.contains("Former") && entry.contains("Rewind"))
                .hasSize(1);
        assertThat(LedgerTopic.endOffset(log.topics(), ID)).isEqualTo(ledgerEnd);
    }

    @Test
    void importedSavepointIsRestored_asksAboutTheCopy_andVoidsLaterDeadLetters() {
        save();
        Savepoint released = Savepoint.open(directory.resolve("replay/savepoint"));

        assertThatThrownBy(() -> Savepoints.of(settings).restore(released, OVERWRITING))
                .hasMessageContaining("--accept-replayed");
        Savepoints.of(settings).restore(released, OVERWRITING.acceptingReplayed());

        assertThat(statuses()).containsOnly(VOID);
    }

    @Test
    void reset_keepsTheHistory_andRemovesTheStores() {
        save();
        String id = History.of(log, ID).id();
        List<String> before = entries();

        reset();

        assertThat(History.of(log, ID).id()).isEqualTo(id);
        assertThat(entries()).containsSequence(before);
        assertThat(new DeploymentTopic(log, ID).read().deployment().descriptions())
                .isEmpty();
        assertThat(statuses()).containsOnly(VOID);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ledgerWithCopiesIsDeleted_commandsAsk(boolean isImported) {
        if (isImported) {
            save();
        }

        log.topics().delete(LedgerTopic.of(ID).topic());

        assertThatThrownBy(this::countReplayable).hasMessageContaining("--accept lost-history");
        assertThatThrownBy(this::reset).hasMessageContaining("--accept lost-history");
    }

    @Test
    void releaseRestoresAfterTheImport_replayAsks() {
        save();

        write(LedgerTopic.of(ID), "any", "rewind 0 false".getBytes(UTF_8));

        assertThatThrownBy(this::countReplayable).hasMessageContaining("--accept lost-history");
    }

    @Test
    void releaseHasStartedAfterALaterOnesReset_itsDeadLettersAreNotTakenForVoid() {
        // Release c84da666 has begun the history, and the start has removed its witness.
        write(DeploymentTopic.partitionOf(ID), "application history 1", "begin ".getBytes(UTF_8));
        reset();

        write(
                new TopicPartition("dead", 0),
                "bob",
                "7".getBytes(UTF_8),
                header(DeadLetterHeaders.TOPIC, "payments"),
                header(DeadLetterHeaders.PARTITION, 0),
                header(DeadLetterHeaders.OFFSET, 0),
                header(DeadLetterHeaders.APPLICATION, ID),
                header(DeadLetterHeaders.HISTORY, LedgerTopic.endOffset(log.topics(), ID)));

        assertThat(statuses()).containsOnlyOnce(WAITING);
        assertThatThrownBy(this::countReplayable).hasMessageContaining("--accept lost-history");
    }

    @Test
    void otherApplicationMayReadOnlyTheLedger_itsResetAsksAboutTheCopy() {
        var other = new Properties();
        other.putAll(settings);
        other.put("application.id", "other");
        var user = new RestrictedLog().without(DeploymentTopic.nameFor(ID)::equals, AclOperation.READ);
        ApplicationReset reset = ApplicationReset.of(other).reading(Set.of("payments"), StartingPoint.earliest());

        assertThatThrownBy(() -> DisturbedReset.run(reset, other, user.around(LogProviders.installed()), true))
                .hasMessageContaining("--accept-replayed");
    }

    private static Header header(String name, Object value) {
        return new RecordHeader(name, value.toString().getBytes(UTF_8));
    }

    private void write(TopicPartition partition, String key, byte[] value, Header... headers) {
        try (TransactionalWriter writer = new ApplicationLog(ID, log).openWriter()) {
            writer.begin();
            writer.append(partition, 1, key.getBytes(UTF_8), value, headers);
            ApplicationLog.commit(writer);
        }
    }

    private Savepoint save() {
        return Savepoints.of(settings).create(directory.resolve("saved"));
    }

    private void reset() {
        ApplicationReset.of(settings)
                .readingAllInputs(StartingPoint.earliest())
                .acceptingReplayed()
                .run();
    }

    private long countReplayable() {
        return DeadLetterQueue.of(settings).countReplayable(any -> true);
    }

    private List<DeadLetter.Status> statuses() {
        List<DeadLetter.Status> all = new ArrayList<>();
        DeadLetterQueue.of(settings).forEach(deadLetter -> all.add(deadLetter.status()));
        return all;
    }

    private List<String> entries() {
        List<LogRecord> all = new ArrayList<>();
        CommittedScan.scan(
                log, DeploymentTopic.partitionOf(ID), DeploymentTopic.highWatermark(log.topics(), ID), all::add);
        return all.stream()
                .filter(entry -> new String(entry.key(), UTF_8).startsWith("/history/"))
                .map(entry -> new String(entry.value(), UTF_8))
                .toList();
    }
}
