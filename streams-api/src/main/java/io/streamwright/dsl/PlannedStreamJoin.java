package io.streamwright.dsl;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.operator.join.JoinType;
import io.streamwright.dsl.operator.streamjoin.JoinBounds;
import io.streamwright.dsl.operator.streamjoin.KeepRecords;
import io.streamwright.dsl.operator.streamjoin.StreamJoinWork;
import io.streamwright.dsl.plan.Effect;
import io.streamwright.dsl.plan.StepWork;
import io.streamwright.dsl.plan.StreamJoin;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.dsl.settings.NamedSettings;
import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.dsl.settings.StreamJoinStores;
import io.streamwright.dsl.settings.StreamJoinedSettings;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.StreamJoined;
import io.streamwright.kstream.ValueJoinerWithKey;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adds a windowed stream-stream join, with its stores and repartition topics, to the DSL's logical plan. */
record PlannedStreamJoin<K extends @Nullable Object, V1 extends @Nullable Object, V2 extends @Nullable Object>(
        PlanRecorder recorder,
        PlannedStream<K, V1> left,
        PlannedStream<K, V2> right,
        JoinBounds bounds,
        StreamJoinedSettings<K, V1, V2> settings) {

    /**
     * Validates the arguments of a stream-stream join adds it to the logical plan and returns its results.
     *
     * @throws IllegalArgumentException if the other stream belongs to another builder
     * @throws io.streamwright.errors.TopologyException if the store suppliers or names are invalid
     */
    static <
                    K extends @Nullable Object,
                    V1 extends @Nullable Object,
                    V2 extends @Nullable Object,
                    VOut extends @Nullable Object>
            KStream<K, VOut> add(
                    JoinType type,
                    PlannedStream<K, V1> left,
                    KStream<K, V2> otherStream,
                    ValueJoinerWithKey<?, ?, ?, ?> joiner,
                    JoinWindows windows,
                    StreamJoined<K, V1, V2> streamJoined) {
        requireNonNull(joiner, "joiner cannot be null");
        if (!(requireNonNull(otherStream, "other stream cannot be null") instanceof PlannedStream<K, V2> right)
                || right.recorder() != left.recorder()) {
            throw new IllegalArgumentException("stream " + left.name()
                    + " can be joined only with a stream of the same StreamsBuilder, not with " + otherStream);
        }
        JoinBounds bounds = new JoinBounds(type, requireNonNull(windows, "windows cannot be null"));
        StreamJoinedSettings<K, V1, V2> settings =
                new StreamJoinedSettings<>(requireNonNull(streamJoined, "stream joined cannot be null"), windows);
        return new PlannedStreamJoin<>(left.recorder(), left, right, bounds, settings).with(joiner);
    }

    /**
     * Adds the join's nodes and stores to the logical plan, and returns the stream of the results of {@code joiner}.
     */
    private <VOut extends @Nullable Object> KStream<K, VOut> with(ValueJoinerWithKey<?, ?, ?, ?> joiner) {
        String given = settings.name();
        SerdePair<K, V1> leftSerdes = settings.leftSerdes().or(left.serdes());
        SerdePair<K, V2> rightSerdes = settings.rightSerdes().or(right.serdes());
        int leftParent = left.byKeyForJoin(NamedSettings.suffixed(given, "-left"), leftSerdes);
        int rightParent = right.byKeyForJoin(NamedSettings.suffixed(given, "-right"), rightSerdes);
        String leftSuffix = bounds.type().keepsRight() ? "-outer-this-join" : "-this-join";
        String rightSuffix = bounds.type().keepsLeft() ? "-outer-other-join" : "-other-join";

        String keepLeft = recorder.nodeName(NamedSettings.suffixed(given, "-this-windowed"), "KSTREAM-WINDOWED-");
        String keepRight = recorder.nodeName(NamedSettings.suffixed(given, "-other-windowed"), "KSTREAM-WINDOWED-");
        String generatedLeft =
                recorder.nodeName(bounds.type().keepsRight() ? "KSTREAM-OUTERTHIS-" : "KSTREAM-JOINTHIS-");
        String generatedRight =
                recorder.nodeName(bounds.type().keepsLeft() ? "KSTREAM-OUTEROTHER-" : "KSTREAM-JOINOTHER-");
        StreamJoin.Names names = new StreamJoin.Names(
                Objects.requireNonNullElse(NamedSettings.suffixed(given, leftSuffix), generatedLeft),
                Objects.requireNonNullElse(NamedSettings.suffixed(given, rightSuffix), generatedRight),
                recorder.nodeName(NamedSettings.suffixed(given, "-merge"), "KSTREAM-MERGE-"));

        // The unmatched records of both sides share one key serde.
        SerdePair<K, V1> unmatchedLeft = leftSerdes.or(new SerdePair<K, V1>(rightSerdes.key(), null));
        StreamJoinStores stores = new StreamJoinStores(
                settings.windowStore(true, generatedLeft, leftSuffix, leftSerdes, bounds),
                settings.windowStore(false, generatedRight, rightSuffix, rightSerdes, bounds),
                pendingStore(generatedLeft, unmatchedLeft, rightSerdes));
        StreamJoinWork<?, ?, ?, ?> work = work(joiner, stores, unmatchedLeft, rightSerdes);
        StreamStep keepingLeft = keep(keepLeft, leftParent, stores.left());
        StreamStep keepingRight = keep(keepRight, rightParent, stores.right());
        StreamJoin join = recorder.add(id -> new StreamJoin(
                id, names, keepingLeft.id(), keepingRight.id(), bounds.type().keepsLeft(), work, stores));
        return new PlannedStream<>(
                recorder, join.id(), join.name(), new SerdePair<K, VOut>(leftSerdes.key(), null), false);
    }

    private Optional<Materialization> pendingStore(
            String generatedLeft, SerdePair<K, V1> leftSerdes, SerdePair<K, V2> rightSerdes) {
        if (!bounds.type().keepsLeft() || !new JoinWindowsSettings(bounds.windows()).buffersUnmatched()) {
            return Optional.empty();
        }
        String number = generatedLeft.substring(generatedLeft.lastIndexOf('-'));
        String suffix = bounds.type().keepsRight() ? "-outer-shared-join" : "-left-shared-join";
        return Optional.of(settings.pendingStore(
                recorder.generated("KSTREAM-OUTERSHARED" + number), suffix, leftSerdes, rightSerdes));
    }

    @SuppressWarnings("unchecked") // types were checked at the DSL call
    private StreamJoinWork<?, ?, ?, ?> work(
            ValueJoinerWithKey<?, ?, ?, ?> joiner,
            StreamJoinStores stores,
            SerdePair<?, ?> leftSerdes,
            SerdePair<?, ?> rightSerdes) {
        StreamJoinWork<Object, Object, Object, @Nullable Object> work = StreamJoinWork.of(
                bounds,
                (ValueJoinerWithKey<@Nullable Object, @Nullable Object, @Nullable Object, @Nullable Object>) joiner,
                stores.left().storeName(),
                stores.right().storeName());
        SerdePair<Object, Object> ofLeft = (SerdePair<Object, Object>) leftSerdes;
        SerdePair<Object, Object> ofRight = (SerdePair<Object, Object>) rightSerdes;
        return stores.pending()
                .map(pending -> work.waitingIn(pending.storeName(), ofLeft.key(), ofLeft.value(), ofRight.value()))
                .orElse(work);
    }

    private StreamStep keep(String node, int parent, Materialization store) {
        StepWork work = new StepWork.FreeKey(KeepRecords.in(store.storeName()));
        return recorder.step(node, List.of(parent), Effect.NONE, work);
    }

    /** Exposes the protected settings of {@link JoinWindows}. */
    private static final class JoinWindowsSettings extends JoinWindows {
        JoinWindowsSettings(JoinWindows windows) {
            super(windows);
        }

        /** Returns whether unmatched records wait for their window to close. */
        boolean buffersUnmatched() {
            return enableSpuriousResultFix;
        }
    }
}
