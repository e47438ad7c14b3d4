package io.streamwright.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.base.Suppliers;
import com.google.common.base.Utf8;
import com.google.common.collect.Maps;
import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.Explanation;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import picocli.CommandLine.Option;

/** The options that select a log. */
final class LogOptions {
    private static final String ADDRESS_VARIABLE = "STREAMWRIGHT_BOOTSTRAP_SERVER";
    private static final String EMBEDDED = "embedded:";

    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "ADDRESS",
            description = "embedded:DIR, or HOST:PORT of Kafka (default: $" + ADDRESS_VARIABLE + ").")
    Optional<String> address = Optional.empty();

    @Option(
            names = {"--config-file", "--command-config"},
            paramLabel = "FILE",
            description = "A properties file, such as the application's. Options override it.")
    Optional<Path> configFile = Optional.empty();

    private final Supplier<Properties> settings = Suppliers.memoize(this::load);

    /** Returns the settings of the file, with the address if one was given. */
    Properties settings() {
        return settings.get();
    }

    private Properties load() {
        Properties loaded = new Properties();
        configFile.ifPresent(file -> {
            try {
                loaded.load(new StringReader(decode(Files.readAllBytes(file))));
            } catch (IOException | IllegalArgumentException failure) {
                throw new UsageException("cannot read --config-file " + file + ": " + Explanation.of(failure));
            }
        });
        address.ifPresent(given -> loaded.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, given));
        resolve(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, loaded);
        resolve(StreamsConfig.APPLICATION_ID_CONFIG, loaded);
        return loaded;
    }

    /** Reads UTF-8, UTF-16 with a byte order mark, or else the classic encoding of properties files. */
    private static String decode(byte[] content) {
        String classic = new String(content, ISO_8859_1);
        if (classic.startsWith("\u00FE\u00FF") || classic.startsWith("\u00FF\u00FE")) {
            return new String(content, UTF_16);
        }
        return Utf8.isWellFormed(content)
                ? CharMatcher.is('\uFEFF').trimLeadingFrom(new String(content, UTF_8))
                : classic;
    }

    /** Replaces the variables in a setting that commands read themselves. Other settings may name secrets that only the application has. */
    private static void resolve(String name, Properties settings) {
        if (settings.getProperty(name, "").contains("${")) {
            Map<String, String> needed = Maps.filterKeys(
                    Maps.fromProperties(settings),
                    key -> key.equals(name) || key.startsWith(AbstractConfig.CONFIG_PROVIDERS_CONFIG));
            try {
                settings.putAll(new AbstractConfig(new ConfigDef(), needed, /* doLog= */ false).originals());
            } catch (KafkaException failure) {
                throw new UsageException(
                        "cannot resolve " + name + "=" + settings.get(name) + ": " + Explanation.of(failure));
            }
        }
    }

    String address() {
        String found = settings().getProperty(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, System.getenv(ADDRESS_VARIABLE));
        if (found == null) {
            throw new UsageException("specify --bootstrap-server embedded:DIR or --bootstrap-server HOST:PORT");
        }
        return found.strip();
    }

    /** Returns the directory, for a command that needs an embedded log. */
    Path directory() {
        if (!address().startsWith(EMBEDDED)) {
            throw new UsageException("this command needs an address of the form embedded:DIR, not " + address());
        }
        return Path.of(address().substring(EMBEDDED.length()));
    }

    boolean isMissing() {
        return address().startsWith(EMBEDDED) && !LogProviders.mayExist(address());
    }

    /** Opens an existing log, so that a mistyped path does not create one. */
    EngineLog open() {
        if (isMissing()) {
            throw new UsageException("there is no log in " + directory().toAbsolutePath()
                    + "; check the path, or create one with 'topics create'");
        }
        return openOrCreate();
    }

    EngineLog openOrCreate() {
        Map<String, String> config = new HashMap<>(Maps.fromProperties(settings()));
        config.remove(StreamsConfig.APPLICATION_ID_CONFIG); // it would claim the directory, as an application does
        try {
            return LogProviders.open(address(), config);
        } catch (ConfigException invalid) {
            throw new UsageException(Explanation.of(invalid));
        }
    }
}
