package io.streamwright.control;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Table;

/**
 * Makes a drain stop event time too, for a switch. Time then advances only with records, where it follows them, and up to the floors.
 *
 * @param shadow the id of the application that is to take over
 * @param wasDrained whether the application stays drained if the switch is given up
 * @param floors the times that operators must reach, by partition and by the name of their store
 */
public record Cut(String shadow, boolean wasDrained, ImmutableTable<Integer, String, Long> floors) {
    /** Returns a copy with further or higher floors. */
    public Cut raisedTo(Table<Integer, String, Long> higher) {
        Table<Integer, String, Long> all = HashBasedTable.create(floors);
        all.putAll(higher);
        return new Cut(shadow, wasDrained, ImmutableTable.copyOf(all));
    }
}
