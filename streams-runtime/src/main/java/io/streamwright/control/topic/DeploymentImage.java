package io.streamwright.control.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.control.Cut;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.Event;
import io.streamwright.control.Events;
import io.streamwright.control.Keys;
import io.streamwright.control.Requests;
import io.streamwright.log.LogRecord;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the entries of an application's {@link DeploymentTopic} add up to, below an offset. Immutable.
 *
 * <p><b>Rule: the last entry of a key counts</b>, so compaction does not change the image. An image knows more than a compacted topic
 * in only two ways: no entry takes back a step of a switch, and a damaged description leaves the one before it in force.
 *
 * <p>Folding never fails. A damaged entry stops only the reader that asks for it, with an {@link IllegalArgumentException}.
 */
public final class DeploymentImage {
    private static final Logger LOG = LoggerFactory.getLogger(DeploymentImage.class);

    private final String applicationId;
    private final boolean hasShadowMark;
    private final Presence presence;
    private final long offset;
    private final Deployment deployment;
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
        this.deployment = Deployment.EMPTY;
        this.requests = Map.of();
        this.steps = new SwitchSteps(false, Optional.empty(), Optional.empty());
        this.events = new Events(DeploymentTopic.nameFor(applicationId), List.of());
    }

    private DeploymentImage(DeploymentImage before, Fold fold) {
        this.applicationId = before.applicationId;
        this.hasShadowMark = before.hasShadowMark;
        this.presence = Presence.READ;
        this.offset = fold.offset;
        this.deployment = before.deployment.with(fold.changes);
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
        return deployment;
    }

    public Events events() {
        return events;
    }

    /** Returns false if an earlier release has started since the history began, or if there is no history. */
    public boolean hasWitness() {
        return request(Keys.WITNESS, Entry.Witness.class).isPresent();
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
        return pause().filter(_ -> isRequestedSince(Keys.PAUSE, earlier))
                .map(pause -> Requests.Stage.valueOf(pause.stage()));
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
        request(key, Entry.Damaged.class).ifPresent(damaged -> {
            throw new IllegalArgumentException("topic " + DeploymentTopic.nameFor(applicationId)
                    + " has a damaged entry \"" + key + "\": " + damaged.reason());
        });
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
        private final List<Entry> changes = new ArrayList<>();
        private final List<Events.Placed<Event>> events = new ArrayList<>();
        private final Map<String, Request> requests;
        private SwitchSteps steps;
        private long offset;

        Fold(DeploymentImage before, long endOffset) {
            this.topic = DeploymentTopic.nameFor(before.applicationId);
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
            Entry entry = Entry.decode(new String(key, UTF_8), value == null ? null : new String(value, UTF_8));
            switch (Keys.sectionOf(entry.key())) {
                case STORES -> {
                    if (entry instanceof Entry.Damaged damaged) {
                        ignore(record, damaged.reason());
                    } else {
                        changes.add(entry);
                    }
                }
                case APPLICATION -> changes.add(entry);
                case REQUESTS -> {
                    requests.put(entry.key(), new Request(record.offset(), entry));
                    steps = steps.after(entry);
                }
                case HISTORY ->
                    events.add(new Events.Placed<>(
                            entry.key(),
                            Events.FIRST_POSITION + record.offset(),
                            record.timestamp(),
                            ((Entry.Noted) entry).event()));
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
