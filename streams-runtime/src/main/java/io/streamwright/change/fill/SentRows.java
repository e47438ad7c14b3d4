package io.streamwright.change.fill;

import io.streamwright.topology.TableOperator;
import java.util.List;

/** Tells which rows a task's part of a fill has sent to the aggregations of its tables. Confined to the task's thread. */
public interface SentRows {
    /** Returns whether the record that is being delivered is a row of the fill, and no update. */
    boolean isSendingRow();

    /** Returns whether an aggregation gets no update of a key, because the fill has yet to send it that row. */
    boolean withholds(TableOperator aggregation, Object key);

    /** Lets a sender run the units of work in which the fill computes its rows and sends them to a node. */
    void sendThrough(String node, Sender sender);

    /** Stands around the sending of one row. */
    @FunctionalInterface
    interface Sender {
        void send(Object key, List<TableOperator> targets, Runnable work);
    }
}
