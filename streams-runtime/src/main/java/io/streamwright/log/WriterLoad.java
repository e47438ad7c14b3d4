package io.streamwright.log;

import java.util.Set;

/**
 * The expected use of a writer, from which a log may size its buffers. It does not restrict where the writer appends.
 *
 * @param writers how many writers share the memory of this process, including this one
 * @param topics topics of which it may write every partition
 * @param changelogs topics of which it writes one partition
 * @param hasDynamicTopics whether it also writes many records to topics that are not known in advance
 */
public record WriterLoad(int writers, Set<String> topics, Set<String> changelogs, boolean hasDynamicTopics) {
    /** A single writer whose topics are not known. */
    public static final WriterLoad UNKNOWN = new WriterLoad(1, Set.of(), Set.of(), true);

    public WriterLoad {
        if (writers < 1) {
            throw new IllegalArgumentException("the number of writers must be positive: " + writers);
        }
        topics = Set.copyOf(topics);
        changelogs = Set.copyOf(changelogs);
    }

    /** Returns the load of a single writer of one topic. */
    public static WriterLoad ofTopic(String topic) {
        return new WriterLoad(1, Set.of(topic), Set.of(), false);
    }
}
