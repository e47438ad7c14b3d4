package io.streamwright.store.changelog;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns about changelogs that return no records although the store has not reached their end, usually because another
 * producer has an open transaction. Confined to the thread of the {@link ChangelogFollower}.
 */
final class BlockedChangelogs {
    private static final Logger LOG = LoggerFactory.getLogger(BlockedChangelogs.class);

    private static final long FIRST_WARNING_MS = 1_000;
    private static final long WARNING_INTERVAL_MS = 30_000;

    private List<ChangelogCursor> blocked = List.of();
    private long warnAtMs;

    void update(List<ChangelogCursor> cursors, long nowMs) {
        if (blocked.isEmpty()) {
            warnAtMs = nowMs + FIRST_WARNING_MS;
        }
        blocked = cursors;
        if (nowMs >= warnAtMs) {
            warnAtMs = nowMs + WARNING_INTERVAL_MS;
            describe().ifPresent(LOG::warn);
        }
    }

    Optional<String> describe() {
        if (blocked.isEmpty()) {
            return Optional.empty();
        }
        String stores = blocked.stream()
                .map(cursor -> "store " + cursor.store() + " waits at offset " + cursor.position() + " of "
                        + cursor.partition() + ", which ends at " + cursor.endOffset())
                .collect(Collectors.joining("; "));
        return Optional.of(stores + ": an open transaction of another producer hides the rest, or the replica"
                + " that is read lags. Restoring continues when the transaction ends or times out;"
                + " on Kafka, kafka-transactions.sh describe-producers shows it");
    }
}
