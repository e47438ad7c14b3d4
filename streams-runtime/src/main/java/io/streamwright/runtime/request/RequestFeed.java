package io.streamwright.runtime.request;

import io.streamwright.change.correct.MendFeed;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.Requests;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.control.topic.ImageFollower;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Loops;
import io.streamwright.runtime.ApplicationRole;
import io.streamwright.runtime.orders.InstanceOrders;
import io.streamwright.runtime.status.StatusBoard;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the requests in each {@link DeploymentImage} into the orders of one instance's tasks. Only a new request changes an order, so
 * the orders outlast the deletion of the topic.
 *
 * <p>Confined to the follower's thread once it is started, except where noted.
 */
public final class RequestFeed implements ImageFollower.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(RequestFeed.class);

    private final EngineLog log;
    private final String applicationId;
    private final Set<String> internalTopics;
    private final MendFeed mends;
    private final StatusBoard board;
    private final Clock clock;
    private final Runnable onChange;
    private final Runnable onTakeOver;

    private boolean isFollowing;
    private long announcedUntilMs = Long.MIN_VALUE;
    private Optional<Entry.Mend> mend = Optional.empty();
    private long expectsMendUntilMs = Long.MIN_VALUE;

    // Volatile: read by the status thread.
    private volatile boolean mayHaveReplays;

    /**
     * Creates a feed that has given no order.
     *
     * @param onChange wakes the workers
     * @param onTakeOver runs when the instance of a shadow has written its last copy
     */
    public RequestFeed(
            EngineLog log,
            String applicationId,
            Set<String> internalTopics,
            MendFeed mends,
            StatusBoard board,
            Clock clock,
            Runnable onChange,
            Runnable onTakeOver) {
        this.log = log;
        this.applicationId = applicationId;
        this.internalTopics = internalTopics;
        this.mends = mends;
        this.board = board;
        this.clock = clock;
        this.onChange = onChange;
        this.onTakeOver = onTakeOver;
    }

    /** Applies the image that the instance has read at its start, and follows the topic from there. Call it before any task opens. */
    public void start(DeploymentImage image, Loops loops) {
        var follower = new ImageFollower(log, image, board.probe()::include, this, clock);
        follower.start(loops);
        board.orders().refreshWith(follower::refresh);
    }

    /** Returns false if no replay has been asked for. Thread-safe. */
    public boolean mayHaveReplays() {
        return mayHaveReplays;
    }

    @Override
    public void onImage(DeploymentImage before, DeploymentImage image) {
        followRole(before, image); // before the drain, whose marks confirm it
        // Only an entry from before the start can be old. A later one counts, whatever the clock of its command says.
        (isFollowing ? image.stageSince(before) : image.stageAt(clock.nowMs())).ifPresent(this::pause);
        isFollowing = true;
        boolean isRetired = board.role().isRetired();
        if (isRetired ? !image.lastCut().equals(before.lastCut()) : image.hasDrainRequestSince(before)) {
            drain(isRetired ? image.lastCut() : image.drain());
        }
        followOutputs(image.deployment());
        if (image.events().lastReplays().isPresent()) {
            mayHaveReplays = true;
        }
    }

    private void followRole(DeploymentImage before, DeploymentImage image) {
        if (image.isLive() && !before.isLive()) {
            board.orders().goLive();
            LOG.info("application {} has taken over from its original, and writes the real outputs", applicationId);
            if (board.role().isShadow()) {
                board.role(ApplicationRole.PRODUCTION);
                onTakeOver.run();
            }
        }
        image.retirement().filter(_ -> !board.role().isRetired()).ifPresent(retirement -> {
            board.role(ApplicationRole.retiredFor(retirement.successor()));
            LOG.warn("{}", retirement.explain(applicationId));
        });
    }

    private void followOutputs(Deployment recorded) {
        board.outdatedOutputs(recorded.outputsToMend());
        if (mends.followResends(recorded.resends())) {
            onChange.run();
        }
        if (!recorded.mend().equals(mend)) {
            mends.follow(recorded.mend());
            mend = recorded.mend();
            expectsMendUntilMs = mend.isPresent() ? clock.monotonicMs() + Requests.ANNOUNCEMENT_MS : Long.MIN_VALUE;
            onChange.run();
        }
    }

    private void pause(Requests.Stage stage) {
        long nowMs = clock.monotonicMs();
        boolean wasPaused = board.orders().isPaused(nowMs);
        announcedUntilMs = stage == Requests.Stage.ENDED ? Long.MIN_VALUE : nowMs + Requests.ANNOUNCEMENT_MS;
        board.orders().pauseUntil(stage == Requests.Stage.PAUSED ? nowMs + Requests.PAUSE_MS : Long.MIN_VALUE);
        if (stage == Requests.Stage.PAUSED && !wasPaused) {
            LOG.info("application {} pauses for a savepoint", applicationId);
        }
        onChange.run();
    }

    private void drain(Optional<Entry.Drain> request) {
        InstanceOrders control = board.orders();
        if (request.isPresent() && !control.isDrained()) {
            LOG.warn(
                    "application {} is drained: it reads no further input until {}",
                    applicationId,
                    request.get()
                            .cut()
                            .map(cut -> "the switch to " + cut.shadow() + " has ended")
                            .orElse("you run streamwright resume"));
        } else if (request.isEmpty() && control.isDrained()) {
            LOG.info("application {} is resumed, and reads its input again", applicationId);
        }
        control.drain(request.map(drain -> new InstanceOrders.Drain(
                drain.id(), internalTopics, drain.endOffsets(), drain.intermediate(), drain.cut())));
        onChange.run();
    }

    @Override
    public void onDenied() {
        mayHaveReplays = true;
    }

    /** Opening the instances' transactional id repairs its last marker. Nothing else would do so until the next start. */
    @Override
    public void onBlocked(DeploymentTopic topic) {
        LOG.warn(
                "commands cannot reach this instance while a transaction stays open in topic {}. If this message repeats, see docs/operate/kafka.md#skipped-markers",
                topic.name());
        new DeploymentWriter(topic, clock).fence();
    }

    @Override
    public void onRefreshed() {
        onChange.run();
    }

    @Override
    public boolean expectsEntry(long nowMs) {
        return nowMs < Math.max(announcedUntilMs, expectsMendUntilMs)
                || board.orders().isDrained();
    }
}
