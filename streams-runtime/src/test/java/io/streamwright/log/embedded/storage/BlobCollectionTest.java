package io.streamwright.log.embedded.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;

final class BlobCollectionTest {
    private static final PartitionKey KEPT = new PartitionKey(1, "kept", 0);
    private static final PartitionKey PURGED = new PartitionKey(2, "purged", 0);
    private static final int FILES = 8;

    private final RocksTuning tuning = new RocksTuning();

    @TempDir
    private Path directory;

    private RocksFamilies families;

    @BeforeEach
    void writeBlobFilesThatMixBothPartitions() throws RocksDBException {
        families = RocksFamilies.open(directory, tuning);
        for (int offset = 0; offset < FILES; offset++) {
            families.database().put(families.batches(), KEPT.at(offset), new byte[2_000]);
            families.database().put(families.batches(), PURGED.at(offset), new byte[20_000]);
            compact();
        }
    }

    @AfterEach
    void close() {
        families.close();
        tuning.close();
    }

    @Test
    void withoutGarbage_noBlobFileIsRewritten() throws RocksDBException {
        List<File> before = blobFiles();

        compact();

        assertThat(blobFiles()).hasSize(FILES).hasSameElementsAs(before);
    }

    @Test
    void afterAPurge_spaceIsReclaimed() throws RocksDBException {
        families.database().deleteRange(families.batches(), PURGED.at(0), PURGED.at(FILES));

        for (int round = 0; round <= FILES; round++) {
            compact();
        }

        assertThat(families.database().getLongProperty(families.batches(), "rocksdb.live-blob-file-size"))
                .isLessThan(20_000);
        assertThat(families.database().get(families.batches(), KEPT.at(0))).hasSize(2_000);
    }

    private void compact() throws RocksDBException {
        families.blobCollection().beforeWrite(Integer.MAX_VALUE);
        try (CompactRangeOptions all = new CompactRangeOptions()) {
            all.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce);
            families.database().compactRange(families.batches(), null, null, all);
        }
    }

    private List<File> blobFiles() {
        return List.of(directory.toFile().listFiles((parent, name) -> name.endsWith(".blob")));
    }
}
