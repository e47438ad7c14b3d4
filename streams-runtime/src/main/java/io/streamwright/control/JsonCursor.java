package io.streamwright.control;

import com.google.common.base.Preconditions;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads JSON as {@link DeploymentCodec} writes it, without white space. Anything else is an {@link IllegalArgumentException}. Confined to one thread. */
final class JsonCursor {
    private static final int ESCAPE_DIGITS = 4;

    private final String text;
    private int position;

    JsonCursor(String text) {
        this.text = text;
    }

    /** Returns the form that {@link #text} reads. */
    static String quote(String plain) {
        var quoted = new StringBuilder("\"");
        for (int index = 0; index < plain.length(); index++) {
            char next = plain.charAt(index);
            if (next < ' ' || next == '"' || next == '\\' || Character.isSurrogate(next)) {
                quoted.append('\\').append('u').append(HexFormat.of().toHexDigits(next));
            } else {
                quoted.append(next);
            }
        }
        return quoted.append('"').toString();
    }

    String text() {
        expect("\"");
        var plain = new StringBuilder();
        while (!skip("\"")) {
            if (skip("\\")) {
                expect("u");
                require(position + ESCAPE_DIGITS <= text.length(), "an escape");
                plain.append((char) HexFormat.fromHexDigits(text, position, position + ESCAPE_DIGITS));
                position += ESCAPE_DIGITS;
            } else {
                require(position < text.length(), "the end of a text");
                plain.append(text.charAt(position++));
            }
        }
        return plain.toString();
    }

    long number() {
        int start = position;
        while (position < text.length() && "-0123456789".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
        require(position > start, "a number");
        return Long.parseLong(text.substring(start, position));
    }

    boolean flag() {
        if (skip("true")) {
            return true;
        }
        expect("false");
        return false;
    }

    <T> List<T> array(Supplier<T> item) {
        List<T> items = new ArrayList<>();
        each("[", "]", () -> items.add(item.get()));
        return List.copyOf(items);
    }

    /** Returns the fields in their order. Takes the reader of the value behind a name. */
    <T> Map<String, T> object(Function<String, T> value) {
        Map<String, T> fields = new LinkedHashMap<>();
        each("{", "}", () -> {
            String name = text();
            expect(":");
            require(fields.put(name, value.apply(name)) == null, "only one field " + name);
        });
        return fields;
    }

    private void each(String open, String close, Runnable item) {
        expect(open);
        if (!skip(close)) {
            do {
                item.run();
            } while (skip(","));
            expect(close);
        }
    }

    void expect(String token) {
        require(skip(token), token);
    }

    void expectEnd() {
        require(position == text.length(), "the end");
    }

    private boolean skip(String token) {
        boolean isNext = text.startsWith(token, position);
        position += isNext ? token.length() : 0;
        return isNext;
    }

    private void require(boolean holds, String expected) {
        Preconditions.checkArgument(holds, "expected %s at character %s", expected, position);
    }
}
