package io.streamwright.topology;

/** Why an operator dropped a record. */
public enum DropReason {
    /** Its window had closed, or it was older than the operator keeps state for. */
    LATE("to keep such records, raise the grace period or retention; to collect them, set late.records.topic"),
    /** It lacked a key or value that the operator needs. */
    INCOMPLETE("filter such records out or complete them upstream"),
    /** A newer update of the same row had replaced it. */
    SUPERSEDED("no action is needed, because the newer update counts");

    private final String remedy;

    DropReason(String remedy) {
        this.remedy = remedy;
    }

    /** Returns the advice that the logged warning about such a dropped record gives to the user. */
    public String remedy() {
        return remedy;
    }
}
