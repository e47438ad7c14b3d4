package io.streamwright.examples.handlers;

import io.streamwright.examples.Console;
import io.streamwright.examples.handlers.CountTopology.Step;
import io.streamwright.examples.handlers.RecordingHandler.Handled;
import io.streamwright.examples.handlers.coordinator.FaultyCoordinator.Completion;
import io.streamwright.examples.handlers.coordinator.FaultyCoordinator.Delivery;
import io.streamwright.examples.handlers.coordinator.MarkerFault;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints the observations of a {@link Demonstration}, in 30 lines of 100 columns. */
record Report(Console console, String failingTask, String healthyTask) {
    private static final String ROW = "%-28s%-18s%-9s%-9s%-12s%-12s%s";

    void introduction() {
        console.printLine(
                "Two tasks count readings. Each commits its input offset, count and output in one transaction.");
        console.printLine(
                "Task %s gets one reading at a time, and its commit fails. (Commit markers take offsets too.)",
                failingTask);
        console.printLine("");
        console.printLine("%-46s%-42s%s", "", "------ offset / count of task " + failingTask + " ------", "count of");
        console.printLine(
                ROW, "category", "the handler", "", "at the", "after the", "after the", "task " + healthyTask);
        console.printLine(ROW, "  error", "answers", "before", "error", "rewind", "commit", "meanwhile");
    }

    /** Prints an error. There is one step for each time that the task has processed the reading. */
    void recovery(Handled error, Position before, List<Step> steps, Position after, String meanwhile) {
        console.printLine(
                ROW,
                error.context().category(),
                error.response().action(),
                before,
                steps.getFirst().to(),
                steps.size() > 1 ? steps.get(1).from() : "no rewind",
                after,
                meanwhile);
        Throwable cause = error.context().cause();
        console.printLine("  %s: %s", cause.getClass().getSimpleName(), String.valueOf(cause.getMessage()));
    }

    void restart() {
        console.printLine("  That answer stopped the application. The rewind and the commit followed its restart.");
    }

    void markerIntroduction() {
        console.printLine("");
        console.printLine(
                "To commit, the coordinator sends a marker to the output, the changelog and the consumer group.");
        console.printLine(
                "In KAFKA-19999, a marker that came twice left the transaction hanging. On the embedded log:");
    }

    void completion(MarkerFault fault, Completion completion, Position before, Position after) {
        console.printLine(
                "%s",
                switch (fault) {
                    case LOST_RESPONSE -> "1. The response to a marker is lost.";
                    case RESTART -> "2. The coordinator restarts before it has recorded the responses.";
                });
        Map<Delivery, Integer> markers = new LinkedHashMap<>();
        completion.deliveries().forEach(delivery -> markers.merge(delivery, 1, Integer::sum));
        markers.forEach((delivery, count) -> console.printLine(
                "   %-17scoordinator epoch %d sends %d %s: %s",
                delivery.state(),
                delivery.coordinatorEpoch(),
                count,
                count == 1 ? "marker" : "markers",
                delivery.isDuplicate() ? "acknowledged, and not written again" : "written"));
        console.printLine("   %-17stask %s has gone from %s to %s", completion.state(), failingTask, before, after);
    }

    void audit(Readings.Audit audit) {
        console.printLine("");
        console.printLine(
                "%s %,d readings gave %,d counts, %,d of them in order without gaps or duplicates",
                audit.isExact() ? "ok:" : "FAILED:", audit.written(), audit.emitted(), audit.inOrder());
    }
}
