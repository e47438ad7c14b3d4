package io.streamwright.released;

import java.nio.file.Path;

/** Writes the content of an archive with the build on the class path. The arguments are its name and an empty directory. */
final class ArchiveWriter {
    private ArchiveWriter() {}

    public static void main(String[] args) throws InterruptedException {
        Path directory = Path.of(args[1]);
        switch (args[0]) {
            case "killed" -> ReleasedStateTest.writeKilled(directory);
            case "snapshots" -> ReleasedStateTest.writeSnapshots(directory);
            case "time" -> ReleasedTimeTest.writeArchive(directory);
            case "global" -> ReleasedGlobalTableTest.writeArchive(directory);
            case "half-filled" -> ReleasedFillTest.writeArchive(directory);
            case "drained" -> ReleasedCommandsTest.writeDrained(directory);
            case "replay" -> ReleasedCommandsTest.writeReplay(directory);
            case "live-savepoint" -> ReleasedCommandsTest.writeLiveSavepoint(directory);
            case "edited" -> ReleasedCommandsTest.writeEdited(directory);
            case "shadow" -> ReleasedShadowTest.writeShadow(directory);
            case "half-switched" -> ReleasedShadowTest.writeHalfSwitched(directory);
            case "retired" -> ReleasedShadowTest.writeRetired(directory);
            default -> throw new IllegalArgumentException("no such archive: " + args[0]);
        }
    }
}
