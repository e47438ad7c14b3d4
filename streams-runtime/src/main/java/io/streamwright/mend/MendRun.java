package io.streamwright.mend;

import io.streamwright.change.command.ApplicationLog;
import java.util.List;
import java.util.function.Consumer;

/**
 * Takes the steps of one mend.
 *
 * <p><b>Rule: a key is surplus if it has had no record since before the tasks were asked for all rows.</b> Its tombstone is written while the
 * tasks hold, and after the output was read to its end, so it follows no new row.
 *
 * <p>Confined to one thread.
 */
record MendRun(ApplicationLog application, String output, MendSteps steps, Consumer<String> progress) {

    MendResult run(boolean hasWindows) {
        String topicId = application.topicId(output);
        var keys = new SurplusKeys(application, output);
        try (steps) {
            steps.begin(topicId);
            progress.accept("asked the tasks to send each row to " + output + " again");
            steps.awaitRows();
            progress.accept("reading " + output);
            keys.catchUp(offsets -> steps.report(() -> "read " + offsets + " offsets of " + output));
            boolean deletes = !hasWindows && keys.count() > 0;
            MendResult result = hasWindows ? new MendResult(0, keys.count()) : new MendResult(delete(keys), 0);
            if (deletes) {
                progress.accept(
                        "deleted " + result.deletedKeys() + " keys, and asked the tasks for the rows once more");
                steps.askForRows();
                steps.awaitRows();
            }
            if (!application.topicId(output).equals(topicId)) {
                throw steps.givenUp("its topic was deleted meanwhile. Wait until the new one is written");
            }
            steps.finish();
            return result;
        }
    }

    private long delete(SurplusKeys keys) {
        long deleted = 0;
        for (List<Surplus> batch = keys.nextBatch(); !batch.isEmpty(); batch = keys.nextBatch()) {
            deleted += delete(batch, keys);
            long total = deleted;
            steps.report(() -> "deleted " + total + " keys, with " + keys.count() + " to go");
        }
        return deleted;
    }

    /** Reads on before the hold too, to keep that short. */
    private int delete(List<Surplus> batch, SurplusKeys keys) {
        keys.catchUp(_ -> {});
        int deleted = steps.deleteInHold(() -> {
            keys.catchUp(_ -> {});
            return batch.stream().filter(keys::isStillSurplus).toList();
        });
        batch.forEach(keys::settle);
        return deleted;
    }
}
