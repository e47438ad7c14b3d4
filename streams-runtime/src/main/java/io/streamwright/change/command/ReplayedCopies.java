package io.streamwright.change.command;

import io.streamwright.control.Rewind;
import io.streamwright.migration.LedgerTopic;
import io.streamwright.migration.ReplayLedger;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** The copies in a {@link ReplayLedger}. One in an input cannot be undone, so a rewind that reads both original and copy needs the user's consent. */
public record ReplayedCopies(ReplayLedger ledger) {
    /** Accepts that replayed records count twice. No topic or store can have this name. */
    public static final String COUNTED_TWICE = "replayed records";

    /**
     * Refuses if replayed records would be processed as both original and copy.
     *
     * @param history that of the ledger's application
     * @param inputs the input that is read again
     * @param savepoint the offset at which the restored state was saved; empty for a reset
     */
    public void checkRewind(Preflight check, History history, Rewind inputs, Optional<Long> savepoint) {
        long count = count(copy -> copy.origin()
                // A call that is pending in the savepoint is repeated although its input is not read again.
                .map(origin -> !history.isInternal(origin)
                        && (inputs.repeats(origin, false)
                                || (origin.history() > savepoint.orElse(Rewind.NO_ENTRY) && !history.isUndone(origin))))
                .orElseGet(() -> inputs.repeatsInternal() && copy.offset() >= savepoint.orElse(0L)));
        refuse(check, count);
    }

    /** Refuses if another application has replayed records that are read again, as far as the ACLs show. */
    static void checkOthers(Preflight check, Rewind inputs) {
        ApplicationLog application = check.application();
        LedgerTopic.applicationIds(application.log().topics()).stream()
                .filter(id -> !id.equals(application.id()) && !inputs.ranges().isEmpty())
                .flatMap(id -> ReplayLedger.ofOther(application.log(), id).stream())
                .map(ReplayedCopies::new)
                .forEach(other -> other.refuse(check, other.countOriginalsIn(inputs)));
    }

    private long countOriginalsIn(Rewind inputs) {
        return count(copy ->
                copy.origin().filter(origin -> inputs.repeats(origin, false)).isPresent());
    }

    private long count(Predicate<ReplayLedger.Copy> filter) {
        var count = new AtomicLong();
        ledger.forEach(copy -> count.addAndGet(filter.test(copy) ? 1 : 0));
        return count.get();
    }

    private void refuse(Preflight check, long count) {
        if (count > 0) {
            check.refuse("up to " + count + " replayed dead letters of application " + ledger.applicationId()
                    + " would count twice, since the input has both the original and its copy. Go back only to a"
                    + " point after the originals, or accept that with --accept-replayed");
        }
    }
}
