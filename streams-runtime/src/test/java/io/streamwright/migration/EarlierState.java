package io.streamwright.migration;

import com.google.common.collect.Maps;
import io.streamwright.change.deploy.RecordedOperators;
import io.streamwright.control.Derivation;
import io.streamwright.control.EditMarks;
import io.streamwright.control.Notes;
import io.streamwright.control.Partitioning;
import io.streamwright.control.RecordedOperator;
import io.streamwright.control.RecordedSerdes;
import io.streamwright.control.RecordedState;
import io.streamwright.control.StateDescription;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Makes a record as little informed as the migration leaves that of an earlier release. */
public final class EarlierState {
    private EarlierState() {}

    /** Returns the state of release c84da666, which recorded no graph, no inputs, and of an operator only the tables before it. */
    public static RecordedState of(RecordedState state) {
        var operators = new RecordedOperators(state);
        return state.withDescriptions(Maps.transformEntries(state.descriptions(), operators::withOperator))
                .withEach(store -> store.noting(notes -> new Notes(
                        Optional.empty(),
                        Map.of(),
                        Map.of(),
                        notes.adoptedMs(),
                        notes.presentValues(),
                        notes.lastFill(),
                        notes.readings(),
                        notes.stoppedAt(),
                        notes.operator()
                                .map(known -> new RecordedOperator(
                                        Optional.empty(),
                                        known.derivation()
                                                .map(from ->
                                                        new Derivation(from.kinds(), from.stores(), Optional.empty())),
                                        true)))))
                .withGraph(Optional.empty())
                .withEdits(EditMarks.of(state.edits().byPlace(), true));
    }

    /** Returns the state of a release that had no notes at all. */
    public static RecordedState withoutNotes(RecordedState state) {
        var unknown = new RecordedOperator(Optional.empty(), Optional.empty(), true);
        return of(state)
                .withEach(store -> store.noting(
                        notes -> Notes.NONE.withOperator(notes.operator().map(_ -> unknown))));
    }

    public static StateDescription with(
            StateDescription store, RecordedSerdes serdes, Optional<Partitioning> rows, boolean emitsOnClose) {
        return new StateDescription(
                store.shape(),
                store.topic(),
                store.topicId(),
                store.writtenTo(),
                store.inputs(),
                store.sources(),
                store.outputs(),
                serdes,
                rows,
                store.grown(),
                emitsOnClose,
                store.notes(),
                store.isOrphaned());
    }

    /** Changes the record of the application "app". */
    public static void rewrite(EngineLog log, UnaryOperator<RecordedState> change) {
        new DeploymentWriter(new DeploymentTopic(log, "app"), Clock.system())
                .updateIfNeeded(recorded -> recorded.withState(change.apply(recorded.state())));
    }
}
