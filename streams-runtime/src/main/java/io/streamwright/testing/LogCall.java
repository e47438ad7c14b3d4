package io.streamwright.testing;

import java.util.EnumSet;
import java.util.Set;

/** The log calls into which {@link FaultyLog} can inject faults. Local calls such as a seek are not included. */
public enum LogCall {
    /** Connecting to Kafka or opening the embedded log. */
    OPEN_LOG,
    /** Creating a consumer. */
    OPEN_READER,
    /** Initializing a transactional producer, which fences earlier producers with the same transactional id. */
    OPEN_WRITER,
    /** Joining the application's group. If a fault fails the call after it took effect, the member leaves the group again. */
    JOIN,
    /** Closing the client of Kafka or of the embedded log. */
    CLOSE_LOG,

    /** Beginning a transaction. */
    BEGIN,
    /** Writing an output or changelog record in a transaction. */
    APPEND,
    /** Adding the consumed offsets to a transaction. */
    ADD_OFFSETS,
    /** Committing a transaction. An injected exception fails the returned future instead of being thrown. */
    COMMIT,
    /** Aborting a transaction. An injected exception fails the returned future instead of being thrown. */
    ABORT,
    /** Closing a transactional producer. */
    CLOSE_WRITER,

    /** Polling for input records. A poll of changelog topics alone counts as {@link #RESTORE} instead. */
    POLL,
    /**
     * Polling to restore a store: a poll of a consumer that is assigned only topics named {@code *-changelog}. Reading a source
     * topic that serves as a changelog counts as {@link #POLL} instead. A failed poll affects all tasks of a sub-topology that are
     * restoring on that thread.
     */
    RESTORE,
    /** Closing a consumer. */
    CLOSE_READER,

    /** Leaving the application's group. */
    LEAVE,

    /** Listing the topics: {@link io.streamwright.log.LogTopics#names}. */
    TOPIC_NAMES,
    /** Looking up a topic's partition count and configuration: {@link io.streamwright.log.LogTopics#describe}. */
    DESCRIBE_TOPIC,
    /** Creating a topic: {@link io.streamwright.log.LogTopics#create}. */
    CREATE_TOPIC,
    /** Looking up the earliest offsets of partitions: {@link io.streamwright.log.LogTopics#startOffsets}. */
    START_OFFSETS,
    /**
     * Looking up the last stable offsets or end offsets of partitions: {@link
     * io.streamwright.log.LogTopics#stableOffsets} and {@link io.streamwright.log.LogTopics#endOffsets}.
     */
    STABLE_OFFSETS,
    /** Fetching a group's committed offsets: {@link io.streamwright.log.LogTopics#committedOffsets}. */
    COMMITTED_OFFSETS,
    /**
     * Deleting the records before an offset, as when an internal topic is purged: {@link
     * io.streamwright.log.LogTopics#deleteRecordsBefore}.
     */
    DELETE_RECORDS;

    private static final Set<LogCall> OF_WRITERS =
            EnumSet.of(OPEN_WRITER, BEGIN, APPEND, ADD_OFFSETS, COMMIT, ABORT, CLOSE_WRITER);
    private static final Set<LogCall> OF_TRANSACTIONS = EnumSet.of(APPEND, ADD_OFFSETS, COMMIT, ABORT);
    private static final Set<LogCall> WITHOUT_TOPIC = EnumSet.of(
            OPEN_LOG,
            OPEN_READER,
            OPEN_WRITER,
            JOIN,
            CLOSE_LOG,
            BEGIN,
            COMMIT,
            ABORT,
            CLOSE_WRITER,
            CLOSE_READER,
            LEAVE,
            TOPIC_NAMES);
    private static final Set<LogCall> WITHOUT_EFFECT = EnumSet.of(
            OPEN_READER, POLL, RESTORE, TOPIC_NAMES, DESCRIBE_TOPIC, START_OFFSETS, STABLE_OFFSETS, COMMITTED_OFFSETS);

    /** Returns whether this call is made under a transactional id. */
    public boolean hasWriter() {
        return OF_WRITERS.contains(this);
    }

    /** Returns whether this call refers to specific topics. */
    public boolean hasTopics() {
        return !WITHOUT_TOPIC.contains(this);
    }

    /** Returns whether this call acts on an open transaction, which may contain records. */
    public boolean hasRecords() {
        return OF_TRANSACTIONS.contains(this);
    }

    /** Returns whether this call changes state, and so can take effect even if its response is lost. */
    public boolean hasEffect() {
        return !WITHOUT_EFFECT.contains(this);
    }
}
