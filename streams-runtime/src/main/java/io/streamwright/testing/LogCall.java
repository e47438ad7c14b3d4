package io.streamwright.testing;

import java.util.EnumSet;
import java.util.Set;

/** The log calls into which {@link FaultyLog} can inject faults. Local calls such as a seek are not included. */
public enum LogCall {
    /** {@link io.streamwright.log.LogProvider#open}. */
    OPEN_LOG,
    /** {@link io.streamwright.log.LogClient#openReader}. */
    OPEN_READER,
    /** {@link io.streamwright.log.LogClient#openWriter}: fences the transactional id's earlier owner. */
    OPEN_WRITER,
    /** {@link io.streamwright.log.LogClient#join}. A member whose join took effect before it failed leaves the group again. */
    JOIN,
    /** {@link io.streamwright.log.LogClient#close}. */
    CLOSE_LOG,

    /** {@link io.streamwright.log.TransactionalWriter#begin}. */
    BEGIN,
    /** {@link io.streamwright.log.TransactionalWriter#append}: output and changelog records. */
    APPEND,
    /** {@link io.streamwright.log.TransactionalWriter#addOffsets}. */
    ADD_OFFSETS,
    /**
     * {@link io.streamwright.log.TransactionalWriter#commit}. An injected exception fails the returned future instead
     * of being thrown.
     */
    COMMIT,
    /**
     * {@link io.streamwright.log.TransactionalWriter#abort}. An injected exception fails the returned future instead of
     * being thrown.
     */
    ABORT,
    /** {@link io.streamwright.log.TransactionalWriter#close}. */
    CLOSE_WRITER,

    /** {@link io.streamwright.log.LogReader#poll} of anything but {@link #RESTORE}. */
    POLL,
    /**
     * {@link io.streamwright.log.LogReader#poll} of a reader that reads nothing but topics named {@code *-changelog}: a store is being
     * restored. A source topic that serves as a changelog is read by a {@link #POLL}.
     */
    RESTORE,
    /** {@link io.streamwright.log.LogReader#close}. */
    CLOSE_READER,

    /** {@link io.streamwright.log.GroupMembership#close}. */
    LEAVE,

    /** {@link io.streamwright.log.LogTopics#names}. */
    TOPIC_NAMES,
    /** {@link io.streamwright.log.LogTopics#describe}. */
    DESCRIBE_TOPIC,
    /** {@link io.streamwright.log.LogTopics#create}. */
    CREATE_TOPIC,
    /** {@link io.streamwright.log.LogTopics#startOffsets}. */
    START_OFFSETS,
    /** {@link io.streamwright.log.LogTopics#stableOffsets} and {@link io.streamwright.log.LogTopics#endOffsets}. */
    STABLE_OFFSETS,
    /** {@link io.streamwright.log.LogTopics#committedOffsets}. */
    COMMITTED_OFFSETS,
    /** {@link io.streamwright.log.LogTopics#deleteRecordsBefore}. */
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
