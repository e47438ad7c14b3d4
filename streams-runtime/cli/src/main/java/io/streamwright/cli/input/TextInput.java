package io.streamwright.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import io.streamwright.cli.launch.UsageException;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Text from a file or stream, with line numbers for error messages. Not thread-safe. */
public final class TextInput {
    /** Stands for invalid bytes. The decoder reads ahead, so an exception from it could not name their line. */
    private static final String INVALID = "\uFFFF";

    private static final int MAX_PEEKED_CHARS = 1 << 16;
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private final String name;
    private final Charset charset;
    private final String encodingAdvice;
    private final BufferedReader reader;
    private long lineNumber;

    /**
     * Starts reading a stream, which the caller closes. A UTF-16 byte order mark overrides UTF-8.
     *
     * @param encodingAdvice ends the message about invalid bytes
     */
    TextInput(String name, InputStream stream, Charset expected, String encodingAdvice) throws IOException {
        this.encodingAdvice = encodingAdvice;
        PushbackInputStream in = new PushbackInputStream(stream);
        int first = in.read();
        if (first >= 0) {
            in.unread(first);
        }
        this.name = name;
        this.charset = expected.equals(UTF_8) && startsUtf16(first) ? StandardCharsets.UTF_16 : expected;
        this.reader = new BufferedReader(
                first < 0
                        ? Reader.nullReader()
                        : new InputStreamReader(
                                in,
                                charset.newDecoder()
                                        .onMalformedInput(CodingErrorAction.REPLACE)
                                        .onUnmappableCharacter(CodingErrorAction.REPLACE)
                                        .replaceWith(INVALID)));
        reader.mark(1);
        if (reader.read() != BYTE_ORDER_MARK) {
            reader.reset();
        }
    }

    /** Reads a whole file's content as UTF-8, UTF-16 with a byte order mark, or else Windows-1252. */
    public static TextInput detect(String name, byte[] content) throws IOException {
        boolean isUnicode = Utf8.isWellFormed(content) || startsUtf16(Byte.toUnsignedInt(content[0]));
        return new TextInput(
                name, new ByteArrayInputStream(content), isUnicode ? UTF_8 : Charset.forName("windows-1252"), "");
    }

    private static boolean startsUtf16(int firstByte) {
        return firstByte == 0xFE || firstByte == 0xFF; // neither occurs in UTF-8
    }

    /** Returns the next line without its terminator, or null at the end. */
    public @Nullable String readLine() throws IOException {
        String line = reader.readLine();
        if (line != null) {
            lineNumber++;
            checkEncoding(line);
        }
        return line;
    }

    /** Skips blank lines, and returns the next line without consuming it; empty at the end. */
    String peekLine() throws IOException {
        while (true) {
            StringBuilder line = new StringBuilder();
            reader.mark(MAX_PEEKED_CHARS + 2);
            int next = reader.read();
            for (;
                    next >= 0 && next != '\n' && next != '\r' && line.length() < MAX_PEEKED_CHARS;
                    next = reader.read()) {
                line.append((char) next);
            }
            reader.reset();
            if (next < 0 || !line.toString().isBlank()) {
                return line.toString();
            }
            readLine();
        }
    }

    void checkEncoding(String text) {
        if (text.contains(INVALID)) {
            throw error("the text is not valid " + charset + encodingAdvice);
        }
    }

    /** Returns the unread text, for a parser that reports its progress through {@link #setLineNumber}. */
    Reader remaining() {
        return reader;
    }

    void setLineNumber(long number) {
        lineNumber = number;
    }

    /** Returns the number of the current line, counting from 1. */
    public long lineNumber() {
        return lineNumber;
    }

    /** Returns an error in the current line. */
    public UsageException error(String cause) {
        return new UsageException(atLine(cause));
    }

    /** Prefixes a message with the file and the current line. */
    String atLine(String message) {
        return name + ":" + Math.max(1, lineNumber) + ": " + message;
    }
}
