package io.streamwright.topology;

/** Why an operator dropped a record. */
public enum DropReason {
    /** The record's window had closed, or the record was older than the operator's state retention. */
    LATE("to keep such records, raise the grace period or retention; late.records.topic, if set, collects them"),
    /** The record had a null key or value where the operator needs one. */
    INCOMPLETE("filter such records out or complete them upstream"),
    /** The record was an outdated table update: a newer update of the same key had already replaced it. */
    SUPERSEDED("no action is needed, because the newer update counts"),
    /**
     * An inner stream-table join found no row. That is the join's normal result, so it is left out of {@code
     * dropped-records}, and logged only while the table has unread rows.
     */
    UNMATCHED("to load the table before the stream is joined, read its topic with Consumed.withLoadFirst()");

    private final String remedy;

    DropReason(String remedy) {
        this.remedy = remedy;
    }

    /** Returns the advice that the logged warning about such a dropped record gives to the user. */
    public String remedy() {
        return remedy;
    }
}
