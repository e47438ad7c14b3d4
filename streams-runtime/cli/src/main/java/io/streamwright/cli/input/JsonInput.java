package io.streamwright.cli.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.util.function.Consumer;

/** Reads JSON values in any layout. The elements of a top-level array are separate values. */
final class JsonInput {
    private static final JsonFactory JSON = new JsonFactory();

    private JsonInput() {}

    /** Passes each value to the consumer without white space, while the text's line number is that of the value. */
    static void read(TextInput text, Consumer<String> consumer) throws IOException {
        long linesBefore = text.lineNumber();
        JsonParser parser = JSON.createParser(text.remaining());
        try (parser) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                boolean opensList = token == JsonToken.START_ARRAY
                        && parser.getParsingContext().getParent().inRoot();
                if (!opensList && token != JsonToken.END_ARRAY) {
                    text.setLineNumber(
                            linesBefore + parser.currentTokenLocation().getLineNr());
                    String value = copyValue(parser);
                    text.checkEncoding(value);
                    consumer.accept(value);
                }
            }
        } catch (JsonProcessingException invalid) {
            text.setLineNumber(linesBefore + parser.currentLocation().getLineNr());
            throw text.error("invalid JSON: " + reason(invalid));
        }
    }

    /** Copies numbers as text, so that they keep their digits and form. */
    private static String copyValue(JsonParser parser) throws IOException {
        StringWriter value = new StringWriter();
        try (JsonGenerator copy = JSON.createGenerator(value)) {
            do {
                if (parser.currentToken().isNumeric()) {
                    copy.writeNumber(parser.getText());
                } else {
                    copy.copyCurrentEvent(parser);
                }
            } while (!copy.getOutputContext().inRoot() && parser.nextToken() != null);
        }
        return value.toString();
    }

    /** Returns the parser's message without its description of the source, and its advice to programmers. */
    static String reason(JsonProcessingException invalid) {
        return String.valueOf(invalid.getOriginalMessage())
                .replaceAll("( \\([^()]*\\[Source: |: enable `| \\(not recognized as one).*", "");
    }
}
