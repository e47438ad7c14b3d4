package io.streamwright.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.process.JavaProcess;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.RocksDBConfigSetter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.util.Environment;

/** Loading the native library, which happens once per process. */
@Tag("process")
final class RocksDbLibraryTest {
    @Test
    void missingTemporaryDirectory_isNamed_andOnceItExistsASetterMayUseRocksDbStatically(@TempDir Path home)
            throws IOException {
        ProcessBuilder prepared = JavaProcess.prepare(home, RocksDbLibraryTest.class, home.toString());
        prepared.environment().remove("ROCKSDB_SHAREDLIB_DIR");
        String setting = "java.io.tmpdir=" + home.resolve("missing");
        prepared.command().add(1, "-D" + setting);

        List<String> outcomes = prepared.start().inputReader().lines().toList();

        assertThat(outcomes).hasSize(3).endsWith("started");
        assertThat(outcomes.subList(0, 2)).allMatch(failure -> failure.contains(setting));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void missingSystemLibrary_adviceIsToInstallIt(@TempDir Path home) throws IOException {
        ProcessBuilder prepared = JavaProcess.prepare(home, LoadOnly.class);
        // The build for the other C library needs a file that this system lacks.
        prepared.environment().put("ROCKSDB_MUSL_LIBC", Boolean.toString(!Environment.isMuslLibc()));

        assertThat(prepared.redirectErrorStream(true).start().getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains("UnsatisfiedLinkError", "Install the system libraries", "apk add libstdc++");
    }

    public static void main(String[] args) throws Exception {
        System.out.println(start("embedded:" + args[0] + "/log", args[0]));
        System.out.println(start("memory:first", args[0]));
        Files.createDirectory(Path.of(System.getProperty("java.io.tmpdir")));
        System.out.println(start("memory:second", args[0]));
    }

    private static String start(String address, String home) throws InterruptedException {
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "application.id",
                "app",
                "bootstrap.servers",
                address,
                "state.dir",
                home + "/state",
                "rocksdb.config.setter",
                SharedCache.class.getName()));
        StreamsBuilder builder = new StreamsBuilder();
        builder.table("in", Consumed.with(Serdes.String(), Serdes.String()), Materialized.as("rows"));
        try (EngineLog log = LogProviders.open(address, Map.of());
                StreamsApp app = new StreamsApp(builder.build(), settings)) {
            log.topics().create(new TopicSpec("in", 1, Map.of()));
            app.start();
            return app.awaitCaughtUp(Duration.ofMinutes(1)) ? "started" : String.valueOf(app.failure());
        } catch (KafkaException failure) {
            return failure.toString();
        }
    }

    static final class LoadOnly {
        private LoadOnly() {}

        public static void main(String[] args) {
            RocksDbLibrary.load();
        }
    }

    public static final class SharedCache implements RocksDBConfigSetter {
        private static final Cache CACHE = new LRUCache(1 << 20);

        @Override
        public void setConfig(String store, Options options, Map<String, Object> configs) {
            options.setTableFormatConfig(new BlockBasedTableConfig().setBlockCache(CACHE));
        }

        @Override
        public void close(String store, Options options) {}
    }
}
