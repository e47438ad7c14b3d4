package io.streamwright.topology;

/** Why a source, operator or sink dropped a record. */
public enum DropReason {
    /** The record's window had closed, or the record was older than the operator's state retention. */
    LATE("to keep such records, raise the grace period or retention; late.records.topic, if set, collects them"),
    /** The record had a null key or value where the operator needs one. */
    INCOMPLETE("filter such records out or complete them upstream"),
    /** The record was an outdated table update: a newer update of the same key had already replaced it. */
    SUPERSEDED(""),
    /**
     * An inner join with a table found no row, or the record refers to none. That is the join's normal result, so it is left out of {@code
     * dropped-records}, and logged only while the table has unread rows.
     */
    UNMATCHED("to load the table before the stream is joined, read its topic with Consumed.withLoadFirst()"),

    /** The timestamp extractor returned a negative number. */
    TIMESTAMP("to send such records to processing.exception.handler instead, throw an exception in the extractor"),

    /** The partitioner chose no partition. */
    UNROUTED("return an empty Optional from the partitioner to partition by key"),

    /** A filter rejected the record, or no branch accepted it. */
    FILTERED(""),

    /** The record was a duplicate of one that {@code distinct} had forwarded. */
    DUPLICATE("");

    private final String remedy;

    DropReason(String remedy) {
        this.remedy = remedy;
    }

    /** Returns whether such drops are the operator's purpose, and so are left out of {@code dropped-records}. */
    public boolean isIntended() {
        return this == UNMATCHED || this == SUPERSEDED || this == FILTERED || this == DUPLICATE;
    }

    /** Returns the advice that the logged warning about such a dropped record gives to the user. */
    public String remedy() {
        return remedy;
    }
}
