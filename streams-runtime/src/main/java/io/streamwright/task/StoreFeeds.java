package io.streamwright.task;

import io.streamwright.log.client.FetchedRecords;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.store.TaskStores;
import io.streamwright.task.fault.RecordHandlers;
import io.streamwright.task.graph.StoreFeed;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.input.GapFinder;
import io.streamwright.transaction.LogCallFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The stores of a task that are restored by reprocessing their source topic. Confined to the task's thread. */
final class StoreFeeds {
    private final List<StoreFeed> feeds = new ArrayList<>();
    private @Nullable RuntimeException failure;

    StoreFeeds(
            TaskDefinition definition,
            TaskSettings settings,
            TaskContext context,
            RecordHandlers handlers,
            TimestampExtractor extractor) {
        definition.restoredThrough().forEach((store, keeper) -> {
            StoreFeed feed = new StoreFeed(
                    store,
                    definition.subTopology().keeping(keeper),
                    context,
                    handlers,
                    new SkipLimits(definition, settings.skipScope()).undoesRowsOf(keeper),
                    extractor,
                    definition.samples(),
                    /* restores= */ true);
            feeds.add(feed);
            var gaps = new GapFinder(definition.gaps(), context.clock());
            context.stores()
                    .restoreThrough(
                            store,
                            through(
                                    feed,
                                    (fetched, committed) -> gaps.loaded(
                                            fetched, context.stores().position(store), store, committed)),
                            feed::close);
        });
    }

    private TaskStores.RestoreThrough through(StoreFeed feed, BiConsumer<FetchedRecords, OffsetAndMetadata> onBatch) {
        return new TaskStores.RestoreThrough() {
            @Override
            public long take(FetchedRecords fetched, OffsetAndMetadata committed) {
                onBatch.accept(fetched, committed);
                try {
                    return feed.restore(fetched, committed);
                } catch (RuntimeException e) {
                    failure = e;
                    throw e;
                }
            }

            @Override
            public OptionalLong revisionAt(TopicPartition source, OffsetAndMetadata committed) {
                return feed.revisionAt(source, committed);
            }
        };
    }

    /** Returns whether an error of a restore came from a feed, and not from the log. */
    @SuppressWarnings("ReferenceEquality") // it asks for that very exception
    boolean hasThrown(RuntimeException error) {
        return error == failure && LogCallFailedException.in(error) == null;
    }

    /** Closes the processors of the feeds. */
    void close() {
        feeds.forEach(StoreFeed::close);
    }

    /** Returns a step for each feed that closes its processor. */
    List<Runnable> closings() {
        return feeds.stream().<Runnable>map(feed -> feed::close).toList();
    }
}
