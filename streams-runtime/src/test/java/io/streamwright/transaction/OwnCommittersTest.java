package io.streamwright.transaction;

import static org.awaitility.Awaitility.await;

import io.streamwright.log.client.WriterLoad;
import io.streamwright.processor.TaskId;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class OwnCommittersTest extends TransactionFixture {
    @Test
    void taskIsClosed_nothingOfItIsKept() {
        WeakReference<TaskId> task = openAndClose();

        await().until(() -> {
            System.gc();
            return task.refersTo(null);
        });
    }

    private WeakReference<TaskId> openAndClose() {
        var task = new TaskId(0, 1);
        committers.writerFor(task, WriterLoad.UNKNOWN).close();
        return new WeakReference<>(task);
    }
}
