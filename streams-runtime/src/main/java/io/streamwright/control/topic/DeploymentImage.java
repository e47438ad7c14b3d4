package io.streamwright.control.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Suppliers;
import io.streamwright.control.Cut;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.Event;
import io.streamwright.control.Events;
import io.streamwright.control.Keys;
import io.streamwright.control.Requests;
import io.streamwright.log.LogRecord;
import io.streamwright.migration.OlderRecord;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the entries of an application's {@link DeploymentTopic} add up to, below an offset. Immutable.
 *
 * <p><b>Rule: the last entry of a key counts</b>, so compaction does not change the image. An image knows more than a compacted topic
 * in only one way: no entry takes back a step of a switch. An {@link OlderRecord} supplies the entries that are not converted yet.
 *
 * <p>Folding never fails. A damaged entry stops only the reader that asks for it, with an {@link IllegalArgumentException}.
 */
public final class DeploymentImage {
    private static final Logger LOG = LoggerFactory.getLogger(DeploymentImage.class);

    private final String applicationId;
    private final boolean hasShadowMark;
    private final Presence presence;
    private final long offset;
    private final OlderRecord older;
    private final Map<String, Entry> parts;
    private final Supplier<Deployment> deployment = Suppliers.memoize(this::assemble);
    private final Map<String, Request> requests;
    private final SwitchSteps steps;
    private final Events events;

    /** How much the reader has seen of the topic. */
    public enum Presence {
        /** It is missing, or this user may not even describe it. {@link DeploymentTopic#highWatermark} tells which. */
        UNLISTED,
        /** It exists, and the ACLs hide its entries. */
        HIDDEN,
        /** It was read, and may be empty. */
        READ
    }

    /** An application's part in a switch. */
    public enum Role {
        /** It has always written its real outputs. */
        PRODUCTION,
        /** It writes copies of its outputs. */
        SHADOW,
        /** It was a shadow, and now writes the real outputs. */
        TAKEN_OVER,
        /** A shadow has its outputs. This is final. */
        RETIRED
    }

    /**
     * Creates an image without entries.
     *
     * @param hasShadowMark whether the topic {@link ShadowTopics#mark} exists
     */
    public DeploymentImage(String applicationId, Presence presence, boolean hasShadowMark) {
        this.applicationId = applicationId;
        this.hasShadowMark = hasShadowMark;
        this.presence = presence;
        this.offset = 0;
        this.older = OlderRecord.NONE;
        this.parts = Map.of();
        this.requests = Map.of();
        this.steps = new SwitchSteps(false, Optional.empty(), Optional.empty());
        this.events = new Events(DeploymentTopic.nameFor(applicationId), List.of());
    }

    private DeploymentImage(DeploymentImage before, Fold fold) {
        this.applicationId = before.applicationId;
        this.hasShadowMark = before.hasShadowMark;
        this.presence = Presence.READ;
        this.offset = fold.offset;
        this.older = fold.older.result();
        this.parts = Map.copyOf(fold.parts);
        this.requests = Map.copyOf(fold.requests);
        this.steps = fold.steps;
        this.events = before.events.with(fold.events);
    }

    /** Returns the image after the next committed records, which include all below {@code endOffset}. */
    public DeploymentImage with(List<LogRecord> records, long endOffset) {
        var fold = new Fold(this, endOffset);
        records.forEach(fold::add);
        return new DeploymentImage(this, fold);
    }

    /** Returns the image of the same application without its topic. */
    DeploymentImage withoutEntries() {
        return new DeploymentImage(applicationId, Presence.UNLISTED, hasShadowMark);
    }

    public String applicationId() {
        return applicationId;
    }

    public Presence presence() {
        return presence;
    }

    /** Returns the offset from which to read on. */
    public long offset() {
        return offset;
    }

    public Deployment deployment() {
        return deployment.get();
    }

    private Deployment assemble() {
        Map<String, Entry> all = new HashMap<>(older.entries());
        all.putAll(parts);
        all.values().forEach(this::requireReadable);
        return Deployment.of(all.values());
    }

    /** Returns whether the topic has entries of an {@link OlderRecord}. Instances that cannot read their conversion may then still run. */
    public boolean awaitsConversion() {
        return older.awaitsConversion();
    }

    /** Returns the entries that must precede any other that is written, in its transaction or an earlier one. */
    public List<Entry> conversion() {
        List<Entry> entries = new ArrayList<>();
        if (awaitsConversion()) {
            requireReadableSwitch();
            entries.addAll(deployment().entries().values());
            Stream.of(Keys.DRAIN, Keys.ROLE)
                    .flatMap(key -> request(key, Entry.class).stream())
                    .forEach(entries::add);
            Optional.of(inherited())
                    .filter(Predicate.not(Entry.Inherited.NOTHING::equals))
                    .ifPresent(entries::add);
        }
        if (presence != Presence.HIDDEN) {
            entries.addAll(older.closing());
        }
        return entries;
    }

    public Events events() {
        return events;
    }

    public Entry.Inherited inherited() {
        requireReadable(Keys.INHERITED);
        return request(Keys.INHERITED, Entry.Inherited.class).orElseGet(older::inherited);
    }

    public Role role() {
        if (retirement().isPresent()) {
            return Role.RETIRED;
        }
        if (isLive()) {
            return Role.TAKEN_OVER;
        }
        return hasShadowMark ? Role.SHADOW : Role.PRODUCTION;
    }

    /** Returns whether it was a shadow, and has taken over. Once it is retired, compaction can erase that. */
    public boolean isLive() {
        requireReadableSwitch();
        return steps.isLive;
    }

    public Optional<Entry.Retirement> retirement() {
        requireReadableSwitch();
        return steps.retirement;
    }

    /** Throws if the application is retired, with a message that names its successor. */
    public void refuseIfRetired(Function<String, RuntimeException> refusal) {
        retirement().ifPresent(retirement -> {
            throw refusal.apply(retirement.explain(applicationId));
        });
    }

    /** Returns whether a switch has retired the application for this shadow. */
    public boolean isRetiredFor(String shadow) {
        return retirement()
                .filter(retirement -> retirement.successor().equals(shadow))
                .isPresent();
    }

    public Optional<Entry.Drain> drain() {
        requireReadableSwitch();
        return request(Keys.DRAIN, Entry.Drain.class);
    }

    /** Returns the cut that an unfinished switch to a shadow has left. */
    public Optional<Cut> cutFor(String shadow) {
        return drain().flatMap(Entry.Drain::cut).filter(cut -> cut.shadow().equals(shadow));
    }

    /** Returns the last drain with a cut. The instances of a retired application stay in it, whatever was asked for since. */
    public Optional<Entry.Drain> lastCut() {
        return steps.lastCut;
    }

    /** Returns whether a drain or its end was asked for since an earlier image. */
    public boolean hasDrainRequestSince(DeploymentImage earlier) {
        return isRequestedSince(Keys.DRAIN, earlier);
    }

    /** Returns the stage of a savepoint, if it was set or renewed since an earlier image. */
    public Optional<Requests.Stage> stageSince(DeploymentImage earlier) {
        return pause().filter(_ -> isRequestedSince(Keys.PAUSE, earlier)).map(Entry.Pause::stage);
    }

    /** Returns the stage of a savepoint, for a reader that has not seen its entry arrive. */
    public Optional<Requests.Stage> stageAt(long nowMs) {
        return pause().map(pause -> pause.stageAt(nowMs));
    }

    private Optional<Entry.Pause> pause() {
        requireReadable(Keys.PAUSE);
        return request(Keys.PAUSE, Entry.Pause.class);
    }

    private boolean isRequestedSince(String key, DeploymentImage earlier) {
        Request last = requests.get(key);
        return last != null && last.offset >= earlier.offset;
    }

    /** Only the role and the drain together say how far a switch is. */
    private void requireReadableSwitch() {
        requireReadable(Keys.DRAIN);
        requireReadable(Keys.ROLE);
    }

    private void requireReadable(String key) {
        request(key, Entry.class).ifPresent(this::requireReadable);
    }

    private void requireReadable(Entry entry) {
        if (entry instanceof Entry.Damaged damaged) {
            throw new IllegalArgumentException("topic " + DeploymentTopic.nameFor(applicationId)
                    + " has a damaged entry \"" + damaged.key() + "\": " + damaged.reason());
        }
    }

    private <E extends Entry> Optional<E> request(String key, Class<E> kind) {
        return Optional.ofNullable(requests.get(key))
                .map(Request::entry)
                .filter(kind::isInstance)
                .map(kind::cast);
    }

    private record Request(long offset, Entry entry) {}

    /** The steps of a switch, which outlast later entries with their keys. */
    private record SwitchSteps(boolean isLive, Optional<Entry.Retirement> retirement, Optional<Entry.Drain> lastCut) {
        SwitchSteps after(Entry entry) {
            return new SwitchSteps(
                    isLive || entry instanceof Entry.Live,
                    entry instanceof Entry.Retirement next && keepsSuccessor(next) ? Optional.of(next) : retirement,
                    entry instanceof Entry.Drain drain && drain.cut().isPresent() ? Optional.of(drain) : lastCut);
        }

        /** A repeated switch can change the tables to correct. */
        private boolean keepsSuccessor(Entry.Retirement next) {
            return retirement.stream().allMatch(first -> first.successor().equals(next.successor()));
        }
    }

    /** Sorts records into the parts of the next image. Confined to one call. */
    private static final class Fold {
        private final String topic;
        private final OlderRecord.Reader older;
        private final Map<String, Entry> parts;
        private final List<Events.Placed<Event>> events = new ArrayList<>();
        private final Map<String, Request> requests;
        private SwitchSteps steps;
        private long offset;

        Fold(DeploymentImage before, long endOffset) {
            this.topic = DeploymentTopic.nameFor(before.applicationId);
            this.older = before.older.next();
            this.parts = new HashMap<>(before.parts);
            this.requests = new HashMap<>(before.requests);
            this.steps = before.steps;
            this.offset = Math.max(before.offset, endOffset);
        }

        void add(LogRecord record) {
            offset = Math.max(offset, record.offset() + 1); // the last fetch of a scan can pass its end
            byte[] key = record.key();
            byte[] value = record.value();
            if (key == null) {
                ignore(record, "it has no key");
                return;
            }
            String name = new String(key, UTF_8);
            String text = value == null ? null : new String(value, UTF_8);
            if (!older.takes(name, text)) {
                add(Entry.decode(name, text), record);
                return;
            }
            try {
                older.add(name, text).ifPresent(entry -> add(entry, record));
            } catch (IllegalArgumentException malformed) {
                ignore(record, String.valueOf(malformed.getMessage()));
            }
        }

        private void add(Entry entry, LogRecord record) {
            if (entry instanceof Entry.Noted(String key, Event event)) {
                events.add(
                        new Events.Placed<>(key, Events.FIRST_POSITION + record.offset(), record.timestamp(), event));
            } else if (Keys.sectionOf(entry.key()) == Keys.Section.REQUESTS) {
                requests.put(entry.key(), new Request(record.offset(), entry));
                steps = steps.after(entry);
            } else {
                parts.compute(entry.key(), (_, _) -> entry instanceof Entry.Removal ? null : entry);
            }
        }

        private void ignore(LogRecord record, String reason) {
            LOG.warn(
                    "offset {} of topic {} is not a deployment record and is ignored: {}",
                    record.offset(),
                    topic,
                    reason);
        }
    }
}
