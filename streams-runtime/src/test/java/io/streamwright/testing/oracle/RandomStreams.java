package io.streamwright.testing.oracle;

import com.google.common.collect.Sets;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.Join;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Adds random stream operators to a topology, each with the records that it must produce. */
final class RandomStreams {
    private static final int MAX_JOINED_RECORDS = 60;

    private final Dice dice;
    private final Workload workload;
    private final List<String> listing;
    private final List<Node> nodes = new ArrayList<>();

    /** The ordering guarantee of a stream's records. */
    enum Trait {
        REKEYED,
        MERGED,
        JOINED
    }

    record Node(
            String name, KStream<String, Long> stream, List<Event> expected, Set<String> topics, Set<Trait> traits) {}

    RandomStreams(Dice dice, Workload workload, StreamsBuilder builder, List<String> listing) {
        this.dice = dice;
        this.workload = workload;
        this.listing = listing;
        for (String topic : Workload.STREAMS) {
            nodes.add(new Node(topic, builder.stream(topic), workload.of(topic), Set.of(topic), Set.of()));
        }
    }

    List<Node> nodes() {
        return nodes;
    }

    /** Returns whether an operator on these streams sees no late record. The batch model has no notion of lateness. */
    boolean areOnTime(Node one, Node other) {
        Set<Trait> traits = Sets.union(one.traits, other.traits);
        // With one partition the driver has no watermarks, so a path without a repartition overtakes one with it.
        if (traits.contains(Trait.REKEYED)
                && workload.partitions() == 1
                && (traits.contains(Trait.MERGED) || !one.name.equals(other.name))) {
            return false;
        }
        return !traits.contains(Trait.JOINED)
                && (!workload.lags() || Sets.union(one.topics, other.topics).size() == 1);
    }

    Duration grace() {
        return Duration.ofMillis(workload.disorderMs() + dice.pick(List.of(0L, 0L, 3L)));
    }

    void grow() {
        Node from = dice.pickRecent(nodes);
        Node other = dice.pickRecent(nodes);
        Stream<Event> events = from.expected.stream();
        switch (dice.between(0, 7)) {
            case 0 ->
                add(
                        "filter",
                        List.of(from),
                        from.stream.filter(UserCode::accepts),
                        events.filter(event -> UserCode.accepts(event.key(), event.value())));
            case 1 ->
                add(
                        "mapValues",
                        List.of(from),
                        from.stream.mapValues(UserCode::map),
                        events.map(event -> new Event(event.key(), UserCode.map(event.value()), event.timestamp())));
            case 2 -> rekey(from);
            case 3, 4, 5, 6 -> merge(from, other);
            default -> join(from, other);
        }
    }

    void rekey(Node from) {
        add(
                "selectKey",
                List.of(from),
                from.stream.selectKey(UserCode::rekey),
                from.expected.stream()
                        .map(event -> new Event(
                                UserCode.rekey(event.key(), event.value()), event.value(), event.timestamp())),
                Trait.REKEYED);
    }

    private void merge(Node one, Node other) {
        // A stream that is merged directly with itself yields each record once.
        KStream<String, Long> second =
                one.name.equals(other.name) ? other.stream.peek((key, value) -> {}) : other.stream;
        add(
                "merge",
                List.of(one, other),
                one.stream.merge(second),
                Stream.concat(one.expected.stream(), other.expected.stream()),
                Trait.MERGED);
    }

    private void join(Node left, Node right) {
        if (!areOnTime(left, right) || left.expected.size() + right.expected.size() > MAX_JOINED_RECORDS) {
            return;
        }
        Join type = dice.pick(List.of(Join.values()));
        int withinMs = dice.between(0, 4);
        JoinWindows windows = JoinWindows.ofTimeDifferenceAndGrace(Duration.ofMillis(withinMs), grace());
        KStream<String, Long> joined = switch (type) {
            case INNER -> left.stream.join(right.stream, UserCode::join, windows);
            case LEFT -> left.stream.leftJoin(right.stream, UserCode::join, windows);
            case OUTER -> left.stream.outerJoin(right.stream, UserCode::join, windows);
        };
        add(
                type + " join in " + windows,
                List.of(left, right),
                joined,
                Batch.join(type, left.expected, right.expected, withinMs, UserCode::join).stream(),
                Trait.JOINED);
    }

    private void add(
            String operator, List<Node> inputs, KStream<String, Long> stream, Stream<Event> expected, Trait... added) {
        Node node = new Node(
                "stream" + nodes.size(), stream, expected.toList(), new HashSet<>(), new HashSet<>(List.of(added)));
        for (Node input : inputs) {
            node.topics.addAll(input.topics);
            node.traits.addAll(input.traits);
        }
        nodes.add(node);
        listing.add(node.name + " = " + operator + " of "
                + inputs.stream().map(Node::name).toList());
    }
}
