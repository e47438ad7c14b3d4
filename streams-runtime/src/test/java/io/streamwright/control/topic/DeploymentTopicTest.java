package io.streamwright.control.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.History;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.Keys;
import io.streamwright.control.StateDescription;
import io.streamwright.control.topic.DeploymentImage.Presence;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.loop.Clock;
import io.streamwright.loop.SteppedLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads, writes and follows the topic on an embedded log. */
final class DeploymentTopicTest {
    private static final Entry.Drain DRAIN = new Entry.Drain(7, Map.of(), Set.of(), Optional.empty());
    private static final Entry OLDER_STORE = new Entry.Damaged(
            "store",
            "shape=key-value store\ntopic=\ntopic.id=\nwritten.to=\ninputs=in:1\nsources=in\norphaned=false",
            "");

    @TempDir
    private Path directory;

    private EngineLog log;
    private DeploymentTopic topic;

    @BeforeEach
    void openLog() {
        log = LogProviders.open("embedded:" + directory, Map.of());
        topic = new DeploymentTopic(log, "app");
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    void missingEmptyAndHiddenTopic_areDistinct() {
        assertThat(topic.read().presence()).isEqualTo(Presence.UNLISTED);

        topic.createIfMissing(Map.of());
        assertThat(topic.read().presence()).isEqualTo(Presence.READ);

        command(DRAIN);
        var hidden = new DeploymentTopic(
                new RestrictedLog()
                        .without(topic.name()::equals, AclOperation.READ)
                        .around(log),
                "app");
        assertThat(hidden.readIfAllowed().presence()).isEqualTo(Presence.HIDDEN);
        assertThatThrownBy(hidden::read).isInstanceOf(TopicAuthorizationException.class);
    }

    @Test
    void otherInstanceWritesAfterTheImageWasRead_commitFails_andARetryKeepsBoth() {
        topic.createIfMissing(Map.of());
        var writer = new DeploymentWriter(topic, Clock.system());
        Set<String> existing = Set.of("a", "b");

        assertThatThrownBy(() -> writer.update(stale -> {
                    writer.update(other -> other.withIdsFor(Set.of("a"), existing));
                    return stale.withIdsFor(existing, existing);
                }))
                .isInstanceOf(TimeoutException.class);
        writer.fence();
        Map<String, Uuid> ofOther = topic.read().deployment().topicIds();
        writer.update(fresh -> fresh.withIdsFor(existing, existing));
        writer.fence();

        assertThat(ofOther).containsOnlyKeys("a");
        assertThat(topic.read().deployment().topicIds())
                .containsAllEntriesOf(ofOther)
                .containsKey("b");
    }

    @Test
    void recordHasChangedSinceADecision_isReplacedOnlyIfTasksAreNotConcerned() {
        topic.createIfMissing(Map.of());
        var writer = new DeploymentWriter(topic, Clock.system());
        Deployment stale = topic.read().deployment();
        var ofOther = new Entry.Corrections(1, List.of(), "first", Set.of());
        writer.replace(stale, stale.withCorrections(ofOther));

        assertThatThrownBy(() -> writer.replace(
                        stale, stale.withCorrections(new Entry.Corrections(2, List.of(), "second", Set.of()))))
                .isInstanceOf(TimeoutException.class);
        assertThatThrownBy(() -> writer.replace(stale, stale.withIdsFor(Set.of("a"), Set.of("a"))))
                .isInstanceOf(TimeoutException.class);
        Deployment seen = topic.read().deployment();
        writer.replace(seen, seen.withIdsFor(Set.of("a"), Set.of("a")));
        writer.replace(seen, seen.withIdsFor(Set.of("a"), Set.of("a")));
        writer.fence();

        assertThat(topic.read().deployment().corrections()).isEqualTo(ofOther);
        assertThat(topic.read().deployment().topicIds()).containsOnlyKeys("a");
    }

    @Test
    void openTransactionOfACommandMayHideAConversion_recordIsNotConvertedUntilItEnds() {
        command(OLDER_STORE);
        var writer = new DeploymentWriter(topic, Clock.system());
        try (TransactionalWriter killed =
                log.openWriter(new WriterOptions("command", Duration.ofMinutes(5), Duration.ofMinutes(1)))) {
            killed.begin();
            // The embedded log writes a small transaction only at its commit.
            topic.append(killed, Collections.nCopies(60, new Entry.Damaged(Keys.PAUSE, "x".repeat(200_000), "")));
            killed.flush().join();
            await().until(topic::hasOpenTransaction);

            assertThatThrownBy(() -> writer.update(same -> same)).isInstanceOf(TimeoutException.class);

            killed.abort().join();
        }
        await().until(() -> !topic.hasOpenTransaction());
        writer.update(same -> same);

        assertThat(writer.readSettled().descriptions()).containsOnlyKeys("store");
        assertThat(topic.read().awaitsConversion()).isFalse();
    }

    @Test
    void instanceConvertsTheRecordAfterACommandHasReadIt_commandDoesNotUndoThat() {
        command(OLDER_STORE);
        History history = History.of(log, "app");
        var writer = new DeploymentWriter(topic, Clock.system());
        writer.update(older -> older.withState(older.state().withEach(StateDescription::orphaned)));

        try (TransactionalWriter replay = new ApplicationLog("app", log).openWriter()) {
            assertThatThrownBy(() -> history.noteReplays(replay, Map.of()))
                    .hasMessageEndingWith("Run the command again");
        }

        assertThat(writer.readSettled().descriptions().get("store").isOrphaned())
                .isTrue();
    }

    @Test
    void unknownEvent_isRefusedByTheHistory_andPassedByAnInstance() {
        var instance = new Instance(topic);

        command(new Entry.Damaged("application history 1", "future 1", ""), DRAIN);

        assertThat(instance.refreshed().drain()).contains(DRAIN);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> History.of(log, "app"))
                .withMessageEndingWith("has the unknown entry \"future\". Use the version that wrote it");
    }

    @Test
    void topicIsCreatedAgain_followerReadsItFromItsStart() {
        command(new Entry.Live(), new Entry.Resume(), new Entry.Resume());
        var instance = new Instance(topic);

        log.topics().delete(topic.name());
        command(DRAIN);

        DeploymentImage image = instance.refreshed();
        assertThat(image.drain()).contains(DRAIN);
        assertThat(image.isLive()).isFalse();
    }

    private void command(Entry... entries) {
        topic.createIfMissing(Map.of());
        var application = new ApplicationLog("app", log);
        try (TransactionalWriter writer = application.openWriter()) {
            writer.begin();
            topic.append(writer, List.of(entries));
            ApplicationLog.commit(writer);
        }
        application.awaitTransactions(Set.of(topic.name()));
    }

    private static final class Instance implements ImageFollower.Listener {
        private static final int MAX_STEPS = 100;

        private final ImageFollower follower;
        private DeploymentImage latest;

        Instance(DeploymentTopic topic) {
            follower = new ImageFollower(topic.log(), topic.read(), (partition, receiver) -> {}, this, Clock.system());
            follower.start(new SteppedLoops());
        }

        DeploymentImage refreshed() {
            Future<?> refresh = follower.refresh();
            for (int step = 0; step < MAX_STEPS && !refresh.isDone(); step++) {
                follower.step(step);
            }
            assertThat(refresh).isDone();
            return latest;
        }

        @Override
        public void onImage(DeploymentImage before, DeploymentImage image) {
            latest = image;
        }

        @Override
        public void onDenied() {}

        @Override
        public void onRefreshed() {}

        @Override
        public boolean expectsEntry(long nowMs) {
            return false;
        }
    }
}
