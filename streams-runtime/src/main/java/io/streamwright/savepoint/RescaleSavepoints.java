package io.streamwright.savepoint;

import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.control.RepairMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The numbered savepoints that the rescales of an application leave in a directory. */
record RescaleSavepoints(Path directory, ApplicationLog application) {
    Path next() {
        return numbered(lastNumber() + 1);
    }

    /** Returns the savepoint to continue from, if the log has only part of the state. */
    Optional<Savepoint> ofInterruptedRescale(Optional<RepairMark> mark) {
        if (mark.isEmpty()) {
            return Optional.empty();
        }
        if (mark.get().isOfReset()) {
            throw new SavepointException(mark.get().explain(application.id()));
        }
        return Optional.of(Optional.of(lastNumber())
                .filter(number -> number > 0)
                .map(number -> Savepoint.open(numbered(number)))
                .filter(savepoint -> mark.get().savepointMs() == 0
                        ? isCurrent(savepoint)
                        : mark.get().equals(new RepairMark(RepairMark.Command.RESCALE, savepoint.manifest.createdMs())))
                .orElseThrow(() -> new SavepointException("a restore or rescale of application " + application.id()
                        + " has not finished, and " + directory.toAbsolutePath().normalize()
                        + " lacks its savepoint. Run that command again, with the same directory")));
    }

    /** A mark need not name its savepoint. But one with other input offsets is that of an earlier rescale. */
    private boolean isCurrent(Savepoint savepoint) {
        Map<TopicPartition, OffsetAndMetadata> offsets = application.offsets();
        return savepoint.manifest.topics(SavedTopic.Role.INPUT).stream()
                .allMatch(input -> input.isIn(application.log().topics())
                        && Maps.filterKeys(
                                        offsets, partition -> partition.topic().equals(input.name()))
                                .entrySet()
                                .stream()
                                .allMatch(now -> now.getValue().offset()
                                        == input.offsetOf(now.getKey().partition())));
    }

    private Path numbered(int number) {
        return directory.resolve(prefix() + number);
    }

    private String prefix() {
        return application.id() + "-before-rescale-";
    }

    private int lastNumber() {
        try {
            return !Files.isDirectory(directory)
                    ? 0
                    : MoreFiles.listFiles(directory).stream()
                            .map(path -> String.valueOf(path.getFileName()))
                            .filter(name -> name.matches(Pattern.quote(prefix()) + "\\d{1,9}"))
                            .mapToInt(name -> Integer.parseInt(name.substring(prefix().length())))
                            .max()
                            .orElse(0);
        } catch (IOException e) {
            throw RecordFile.unwritable(directory, e);
        }
    }
}
