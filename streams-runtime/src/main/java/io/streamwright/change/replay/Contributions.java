package io.streamwright.change.replay;

import static io.streamwright.change.replay.ContributionFormat.NOTHING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.streamwright.change.fill.FillPlan;
import io.streamwright.change.fill.SentRows;
import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.regroup.RegroupTable.Selected;
import io.streamwright.processor.api.Record;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.graph.NodeCalls;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TopicRef;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what each row of a {@link GroupedTable} has added to its aggregations, and makes the row's next update retract that.
 *
 * <p><b>Rule: a stored contribution is what its aggregation has of that row.</b> It is written with the record that brings it there. The
 * functions before the grouping may thus change, or look something up. A row without a stored contribution retracts what those functions
 * give for its old value, as in Kafka Streams. So a contribution may always be forgotten, but must never be stale ({@link
 * TaskContributions}).
 *
 * <p>Confined to the task's thread.
 */
final class Contributions extends RowNotes {
    private final List<TableOperator> aggregations;
    private final List<Target> targets = new ArrayList<>();
    private final NodeCalls nodes;
    private final FillPlan plan;
    private final SentRows fill;
    private final ContributionFormat format;

    /** Null unless the selector is running for a row. */
    private @Nullable Sending sending;

    /** An aggregation, with the hash in the keys of its contributions. A rebuilt one has another, since it begins with whole rows. */
    private record Target(int index, TableOperator aggregation, HashCode hash) {
        String sink() {
            return aggregation.topics().orElseThrow().gate();
        }
    }

    /** The passage of one row through the selector. */
    private final class Sending {
        private final Object key;
        private final byte[] id;
        private final boolean hasValue;

        /** Whether it only finds out what the row adds, and writes no record. */
        private final boolean isTrial;

        /** What the store has, by the index of a target. */
        private final byte[] @Nullable [] stored = new byte[targets.size()][];

        private @Nullable Selected added;
        private byte @Nullable [] written;

        Sending(Object key, boolean hasValue, boolean isTrial) {
            this.key = key;
            this.id = idOf(key);
            this.hasValue = hasValue;
            this.isTrial = isTrial;
            for (Target target : targets) {
                stored[target.index] = read(id, target.hash);
            }
        }

        /** Notes that an aggregation has nothing of the row. That is worth knowing for as long as the row exists. */
        void addsNothingTo(Target target) {
            keep(target, hasValue || exists(key) ? NOTHING : null);
        }

        void keep(Target target, byte @Nullable [] contribution) {
            if (write(id, target.hash, stored[target.index], contribution)) {
                stored[target.index] = contribution;
            }
        }
    }

    Contributions(GroupedTable grouped, ReplayFeed feed, TaskAccess task, SentRows fill, Predicate<HashCode> areValid) {
        super(grouped.table(), task, areValid);
        this.aggregations = grouped.aggregations();
        this.nodes = task.nodes();
        this.plan = feed.fills.plan();
        this.fill = fill;
        for (TableOperator aggregation : aggregations) {
            String build = feed.builds().list(List.of(aggregation.store().orElseThrow()));
            targets.add(new Target(
                    targets.size(), aggregation, Hashing.murmur3_128().hashString(table.owner() + "/" + build, UTF_8)));
        }
        // One format for all, so that equal contributions have equal bytes.
        Target first = targets.getFirst();
        this.format = new ContributionFormat(() -> nodes.formatOf(first.sink(), sourceOf(first, feed.topology)));
    }

    private static SourceNode sourceOf(Target target, Blueprint topology) {
        TopicRef topic = TopicRef.internal(Iterables.getOnlyElement(
                target.aggregation.topics().orElseThrow().readers().keySet()));
        return topology.sources().stream()
                .filter(source -> source.reads(topic))
                .findFirst()
                .orElseThrow();
    }

    /** Call it before {@link UnsentUpdates#connect}, so that it sees the updates and repairs that those let pass. */
    void connect() {
        nodes.intercept(table.reader(), this::send);
        Multimaps.index(targets, Target::sink)
                .asMap()
                .forEach(
                        (sink, readers) -> nodes.intercept(sink, (part, process) -> writePart(readers, part, process)));
    }

    private static Change<?> changeIn(Record<?, ?> update) {
        return (Change<?>) requireNonNull(update.value());
    }

    private void send(
            Record<@Nullable Object, @Nullable Object> update,
            Consumer<Record<@Nullable Object, @Nullable Object>> process) {
        Change<?> change = changeIn(update);
        Object key = update.key();
        if (key == null || !change.latest() || sending != null) {
            process.accept(update);
            return;
        }
        Object value = change.newValue();
        if (change.isCheck() && value != null && !addsSomethingElse(key, value, update.timestamp())) {
            return;
        }
        sending = new Sending(key, value != null, /* isTrial= */ false);
        try {
            if (fill.isSendingRow()) {
                process.accept(update);
            } else {
                sendToReceivers(
                        sending, change.isCheck() ? update.withValue(new Change<>(value, value)) : update, process);
            }
        } finally {
            sending = null;
        }
    }

    private boolean addsSomethingElse(Object key, Object value, long timestamp) {
        var row = new Sending(key, true, /* isTrial= */ true);
        byte[] present = tryOut(row, () -> ValueAndTimestamp.make(value, timestamp));
        return present != null
                && Stream.of(row.stored)
                        .anyMatch(stored -> stored != null
                                && !ContributionFormat.SAME.equivalent(stored, present)
                                && !isEqualInOtherBytes(stored, row.added));
    }

    private boolean isEqualInOtherBytes(byte[] stored, @Nullable Selected added) {
        return added != null
                && unlessFailing(() -> Optional.of(format.isEqualInOtherBytes(stored, added)))
                        .orElse(false);
    }

    /** The aggregations of a grouping have different contributions if only some were rebuilt after a change. */
    private void sendToReceivers(
            Sending row,
            Record<@Nullable Object, @Nullable Object> update,
            Consumer<Record<@Nullable Object, @Nullable Object>> process) {
        List<List<Target>> alike = new ArrayList<>(1);
        for (Target target : targets) {
            if (!fill.withholds(target.aggregation, row.key)
                    && plan.isMeantFor(update.headers(), target.aggregation.node())) {
                groupOf(target, row, alike).add(target);
            }
        }
        for (List<Target> ends : alike) {
            byte[] stored = row.stored[ends.getFirst().index];
            Record<@Nullable Object, @Nullable Object> exact = stored == null ? update : retracting(stored, update);
            long parts = nodes.forwardedBy(table.reader());
            if (nodes.skipsIn(() -> process.accept(alike.size() > 1 ? onlyTo(ends, exact) : exact))
                            .isEmpty()
                    && nodes.forwardedBy(table.reader()) == parts) {
                ends.forEach(row::addsNothingTo);
            }
        }
    }

    private static List<Target> groupOf(Target target, Sending row, List<List<Target>> groups) {
        for (List<Target> group : groups) {
            if (ContributionFormat.SAME.equivalent(row.stored[group.getFirst().index], row.stored[target.index])) {
                return group;
            }
        }
        groups.add(new ArrayList<>(1));
        return groups.getLast();
    }

    private Record<@Nullable Object, @Nullable Object> retracting(
            byte[] stored, Record<@Nullable Object, @Nullable Object> update) {
        Object now = changeIn(update).newValue();
        if (stored.length == 0) {
            return update.withValue(new Change<>(now, null));
        }
        Optional<Selected> added = unlessFailing(() -> format.read(stored));
        return added.isPresent() ? update.withValue(new Change<Object>(now, added.get())) : update;
    }

    private Record<@Nullable Object, @Nullable Object> onlyTo(
            Collection<Target> ends, Record<@Nullable Object, @Nullable Object> update) {
        var route = plan.headerTo(
                UpdatePaths.storesOf(ends.stream().map(Target::aggregation).toList()));
        return update.withHeaders(new RecordHeaders(update.headers().toArray())
                .remove(route.key())
                .add(route));
    }

    /** Takes one of the records that the selector has made of a row. */
    private void writePart(
            Collection<Target> readers,
            Record<@Nullable Object, @Nullable Object> part,
            Consumer<Record<@Nullable Object, @Nullable Object>> process) {
        Sending row = sending;
        if (row == null) {
            process.accept(part);
            return;
        }
        Object value = changeIn(part).newValue();
        if (value != null && row.added == null) {
            row.added = new Selected(requireNonNull(part.key()), value);
        }
        if (row.isTrial || !nodes.skipsIn(() -> process.accept(part)).isEmpty()) {
            return;
        }
        for (Target target : readers) {
            if (!plan.isMeantFor(part.headers(), target.aggregation.node())) {
                continue;
            }
            if (value == null) {
                row.addsNothingTo(target);
            } else {
                row.keep(target, added(row));
            }
        }
    }

    /** Returns null if the contribution cannot be stored. */
    private byte @Nullable [] added(Sending row) {
        Selected added = row.added;
        if (row.written == null) {
            row.written = added == null
                    ? NOTHING
                    : unlessFailing(() -> Optional.of(format.write(added))).orElse(null);
        }
        return row.written;
    }

    @Override
    void learn(Object key, Supplier<@Nullable ValueAndTimestamp<Object>> rows, @Nullable UnsentUpdates skipped) {
        var row = new Sending(key, true, /* isTrial= */ true);
        List<Target> unknown = targets.stream()
                .filter(target -> row.stored[target.index] == null && !fill.withholds(target.aggregation, key))
                .filter(target -> skipped == null || !skipped.hasNote(key, target.aggregation))
                .toList();
        byte[] present = unknown.isEmpty() ? null : tryOut(row, rows);
        if (present != null) {
            unknown.forEach(target -> row.keep(target, present));
        }
    }

    /** Returns the contribution that the selector makes of a row, and sends nothing; null if that fails. */
    private byte @Nullable [] tryOut(Sending row, Supplier<@Nullable ValueAndTimestamp<Object>> rows) {
        Optional<Throwable> failure;
        sending = row;
        try {
            failure = nodes.attempt(table.reader(), () -> {
                ValueAndTimestamp<Object> found = rows.get();
                if (found != null) {
                    nodes.deliver(
                            table.reader(),
                            new Record<@Nullable Object, @Nullable Object>(
                                    row.key, new Change<>(found.value(), null), Math.max(0, found.timestamp())));
                }
            });
        } finally {
            sending = null;
        }
        failure.ifPresent(this::logOnce);
        return failure.isEmpty() ? added(row) : null;
    }

    @Override
    String whatIsUnknown() {
        return "what some rows have added to the stores " + UpdatePaths.storesOf(aggregations)
                + ", so those retract what the present functions give";
    }

    @Override
    List<HashCode> hashes() {
        return Lists.transform(targets, Target::hash);
    }
}
