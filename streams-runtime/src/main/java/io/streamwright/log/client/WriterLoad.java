package io.streamwright.log.client;

import java.util.Set;

/**
 * Describes the topics that a transactional producer is expected to write, so that its buffers can be sized. It does
 * not restrict where the producer writes.
 *
 * @param writers how many producers share the memory of this process, including this one
 * @param topics topics of which it may write every partition
 * @param changelogs topics of which it writes one partition
 * @param hasDynamicTopics whether it also writes many records to topics that are not known in advance
 */
public record WriterLoad(int writers, Set<String> topics, Set<String> changelogs, boolean hasDynamicTopics) {
    /** The buffer sizing hint for a single producer whose topics are not known in advance. */
    public static final WriterLoad UNKNOWN = new WriterLoad(1, Set.of(), Set.of(), true);

    public WriterLoad {
        if (writers < 1) {
            throw new IllegalArgumentException("the number of writers must be positive: " + writers);
        }
        topics = Set.copyOf(topics);
        changelogs = Set.copyOf(changelogs);
    }

    /** Returns the buffer sizing hint for a single producer that writes only the given topic. */
    public static WriterLoad ofTopic(String topic) {
        return new WriterLoad(1, Set.of(topic), Set.of(), false);
    }
}
