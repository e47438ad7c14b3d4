package io.streamwright.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogOptionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-8", "UTF-16", "x-UTF-16LE-BOM"})
    void configFileInACommonEncoding_isRead(Charset encoding, @TempDir Path directory) throws IOException {
        var options = new LogOptions();
        options.configFile = Optional.of(
                Files.write(directory.resolve("app.properties"), "client.rack=Zürich\r\n# Zürich".getBytes(encoding)));

        assertThat(options.settings()).hasSize(1).containsEntry("client.rack", "Zürich");
    }

    @Test
    void variablesInTheConfigFile_areResolvedInAddressAndId(@TempDir Path directory) throws IOException {
        // Relative, because the colon after a drive letter would end the path in a variable.
        String values = "src/test/resources/provided-values.properties";
        var options = new LogOptions();
        options.configFile = Optional.of(Files.writeString(directory.resolve("app.properties"), """
                config.providers=file
                config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
                bootstrap.servers=${file:%1$s:address}
                application.id=${file:%1$s:id}
                inspect.token=${file:%1$s-missing:token}
                """.formatted(values)));

        assertThat(options.address()).isEqualTo("memory:shop");
        assertThat(options.settings()).containsEntry("application.id", "orders");
    }
}
