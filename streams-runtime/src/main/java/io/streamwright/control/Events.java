package io.streamwright.control;

import com.google.common.collect.Streams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The events of an application's history, each at its position. Immutable.
 *
 * <p>The position of an event follows from its offset, which compaction keeps. Those from the ledger come first, with their offsets
 * there as positions. Queries skip the events that they cannot read; see {@link #requireReadable}.
 */
public final class Events {
    /** The position of offset 0 of the deployment topic, which is behind every offset of a ledger. */
    public static final long FIRST_POSITION = 1_000_000_000_000L;

    private final String topic;

    /** In the order in which they were added. An {@link Event.Former} is followed by its content. */
    private final List<Placed<Event>> all;

    public Events(String topic, List<Placed<Event>> all) {
        this.topic = topic;
        this.all = List.copyOf(all);
    }

    public Events with(List<Placed<Event>> more) {
        List<Placed<Event>> next = new ArrayList<>(all);
        for (Placed<Event> placed : more) {
            next.add(placed);
            if (placed.event instanceof Event.Former former) {
                next.add(contentOf(former, placed.key));
            }
        }
        return new Events(topic, next);
    }

    /** Returns a copy with events of the ledger that are not imported yet, and so have no keys. */
    public Events withLedger(List<Event.Former> unimported) {
        return with(unimported.stream().map(former -> contentOf(former, "")).toList());
    }

    private static Placed<Event> contentOf(Event.Former former, String key) {
        return new Placed<>(key, former.offset(), former.timeMs(), former.event());
    }

    /**
     * Returns these events to a reader that must understand them all.
     *
     * @throws IllegalArgumentException if one is unknown or damaged
     */
    public Events requireReadable() {
        refuseUnreadable(_ -> true);
        return this;
    }

    private void refuseUnreadable(Predicate<Event.Unreadable> isNeeded) {
        eventsOf(Event.Unreadable.class).filter(isNeeded).findFirst().ifPresent(event -> {
            throw event.refusal(topic);
        });
    }

    /** Returns the position at which the first command began to append. */
    public OptionalLong begin() {
        return placed(Event.Begin.class).mapToLong(Placed::position).min();
    }

    /** Returns the ids that the deployment topic had then. */
    public List<String> originalTopicIds() {
        return eventsOf(Event.Begin.class).map(Event.Begin::topicId).toList();
    }

    public boolean hasGap() {
        return last(Event.Gap.class).isPresent();
    }

    public NavigableMap<Long, Rewind> rewinds() {
        NavigableMap<Long, Rewind> byPosition = new TreeMap<>();
        placed(Rewind.class).forEach(rewind -> byPosition.put(rewind.position, rewind.event));
        return byPosition;
    }

    /** Returns a text that identifies the last rewind, even a damaged one; empty if there was none. */
    public String lastRewindId() {
        return Streams.findLast(all.stream().filter(placed -> isRewind(placed.event)))
                .map(Placed::key)
                .orElse("");
    }

    /** Returns the time of the last rewind, by its command's clock. */
    public OptionalLong lastRewindMs() {
        return placed(Rewind.class).mapToLong(Placed::timeMs).max();
    }

    /** Returns whether an event of the ledger is a rewind that is not among these. */
    public boolean lacksRewind(Event.Former former) {
        Event event = former.event();
        return isRewind(event) && !event.equals(rewinds().get(former.offset()));
    }

    private static boolean isRewind(Event event) {
        return event instanceof Rewind || (event instanceof Event.Unreadable other && other.mayBe(Rewind.class));
    }

    /** Returns the position of a savepoint. */
    public Optional<Long> savepoint(long createdMs) {
        return Streams.findLast(placed(Event.Savepoint.class).filter(saved -> saved.event.createdMs() == createdMs))
                .map(Placed::position);
    }

    public boolean hasSavepointBy(long timeMs) {
        return eventsOf(Event.Savepoint.class).anyMatch(saved -> saved.createdMs() <= timeMs);
    }

    /** Returns, by position, the savepoints that were taken while instances ran. */
    public NavigableMap<Long, OutputEnds> cuts() {
        NavigableMap<Long, OutputEnds> byPosition = new TreeMap<>();
        placed(Event.Savepoint.class)
                .forEach(saved -> saved.event.outputs().ifPresent(ends -> byPosition.put(saved.position, ends)));
        return byPosition;
    }

    /** Returns the positions of the resets that deleted a deployment topic, by its id. */
    public Map<String, Long> formerResets() {
        Map<String, Long> byId = new HashMap<>();
        placed(Event.Resetting.class)
                .forEach(reset -> reset.event.topicIds().forEach(id -> byId.put(id, reset.position)));
        return byId;
    }

    /**
     * Returns the inputs that were rescaled.
     *
     * @throws IllegalArgumentException if the event of one is damaged
     */
    public List<GrownInput> grownInputs() {
        refuseUnreadable(event -> event.mayBe(GrownInput.class));
        return eventsOf(GrownInput.class).toList();
    }

    /** Returns the inputs that have grown, and whose older records a later restore or reset may have made the tasks read again. */
    public Set<String> inputsReadAgainAfterGrowth() {
        return placed(GrownInput.class)
                .filter(grown -> rewinds().tailMap(grown.position).values().stream()
                        .anyMatch(rewind -> rewind.mayRepeat(grown.event.topic(), grown.position)))
                .map(grown -> grown.event.topic())
                .collect(Collectors.toSet());
    }

    public Set<String> intermediateTopics() {
        return eventsOf(Event.Intermediate.class).map(Event.Intermediate::topic).collect(Collectors.toSet());
    }

    /** Returns the application's topics before the last rewind. */
    public Optional<RecordedTopics> topics() {
        return last(Event.Topics.class).map(Event.Topics::topics);
    }

    /** Returns the position at which the queue of replays was last noted. */
    public OptionalLong lastReplays() {
        return placed(Event.Replays.class).mapToLong(Placed::position).max();
    }

    /** Returns the id of the ledger, if that has entries for single records. */
    public Optional<String> ledgerId() {
        return last(Event.Ledger.class).map(Event.Ledger::topicId);
    }

    /** Returns the end offset that the ledger had at its import. */
    public Optional<Long> importedEnd() {
        return last(Event.Imported.class).map(Event.Imported::endOffset);
    }

    /** Returns the first position among the events after a time, by the clocks of the commands. */
    public OptionalLong firstAfter(long timeMs) {
        return all.stream()
                .filter(placed -> placed.timeMs > timeMs)
                .mapToLong(Placed::position)
                .min();
    }

    private <E extends Event> Optional<E> last(Class<E> kind) {
        return Streams.findLast(eventsOf(kind));
    }

    private <E extends Event> Stream<E> eventsOf(Class<E> kind) {
        return placed(kind).map(Placed::event);
    }

    private <E extends Event> Stream<Placed<E>> placed(Class<E> kind) {
        return all.stream()
                .filter(one -> kind.isInstance(one.event))
                .map(one -> new Placed<>(one.key, one.position, one.timeMs, kind.cast(one.event)));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Events events && topic.equals(events.topic) && all.equals(events.all);
    }

    @Override
    public int hashCode() {
        return Objects.hash(topic, all);
    }

    public record Placed<E extends Event>(String key, long position, long timeMs, E event) {}
}
