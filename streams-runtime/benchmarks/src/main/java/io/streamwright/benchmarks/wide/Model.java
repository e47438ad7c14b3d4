package io.streamwright.benchmarks.wide;

import com.google.common.primitives.Longs;
import io.streamwright.benchmarks.data.ResultDigest;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the correct results of a row sequentially, without either library.
 *
 * @param keepsLatest whether only the last result of each key counts. A table's intermediate results depend on its cache
 */
public record Model(boolean keepsLatest, BiConsumer<Backlog, Tally> results) {
    /** The results are the input. */
    public static final Model COPY = stream((in, out) ->
            in.events().forEach(event -> out.put(Longs.toByteArray(event.key()), in.valueOf(event), List.of())));

    /** A table with the sum of each key's values. */
    public static final Model SUMS =
            table(byKey((_, events, out) -> out.put(events.getFirst().key(), Event.sum(events))));

    /** Each record results in the sum of its key's values so far. */
    public static final Model RUNNING_SUMS = ofHistory((_, history) -> Event.sum(history));

    /** Each result must appear exactly once. */
    public static Model stream(BiConsumer<Backlog, Tally> results) {
        return new Model(false, results);
    }

    public static Model table(BiConsumer<Backlog, Tally> results) {
        return new Model(true, results);
    }

    public static BiConsumer<Backlog, Tally> byKey(KeyResults results) {
        return (in, out) -> Stream.concat(in.events().stream(), in.closingEvents().stream())
                .collect(Collectors.groupingBy(Event::key))
                .values()
                .forEach(events -> results.put(in, events, out));
    }

    /** Each record has one result, which follows from the records of its key up to and including itself. */
    public static Model ofHistory(ToLongBiFunction<Backlog, List<Event>> result) {
        return stream(byKey((in, events, out) -> {
            for (int count = 1; count <= events.size(); count++) {
                out.put(events.getFirst().key(), result.applyAsLong(in, events.subList(0, count)));
            }
        }));
    }

    /** Each record has one result, which follows from a state of its partition. */
    public static <S> Model ofState(Supplier<S> newState, Step<S> result) {
        return stream((in, out) -> {
            List<S> states = Stream.generate(newState).limit(in.partitions()).toList();
            for (Event event : in.events()) {
                out.put(event.key(), result.apply(in, states.get(in.partitionOf(event)), event));
            }
        });
    }

    public Tally newTally() {
        return new Tally(keepsLatest);
    }

    public ResultDigest.Summary expected(Backlog backlog) {
        Tally tally = newTally();
        results.accept(backlog, tally);
        return tally.summary();
    }

    /** Computes results from all records of one key, which are in the order of their timestamps. */
    public interface KeyResults {
        void put(Backlog in, List<Event> events, Tally out);
    }

    /** Applies a record to a state, and returns its result. */
    public interface Step<S> {
        long apply(Backlog in, S state, Event event);
    }
}
