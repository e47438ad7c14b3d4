package io.streamwright.log.embedded.repair;

import java.util.ArrayList;
import java.util.List;

/**
 * The result of a repair.
 *
 * @param records the number of committed records that were salvaged
 * @param losses a sentence for each known or possible loss
 */
public record RepairReport(long topics, long records, List<String> losses) {
    public RepairReport {
        losses = List.copyOf(losses);
    }

    /** Returns the report as text. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("Salvaged " + records + " committed records in " + topics + " topics.");
        losses.forEach(loss -> lines.add("- " + loss));
        lines.add(
                losses.isEmpty()
                        ? "Nothing that was acknowledged is lost."
                        : "If only the last writes are lost, the log is consistent: write the lost input again. Otherwise reset the applications that use it.");
        return lines;
    }
}
