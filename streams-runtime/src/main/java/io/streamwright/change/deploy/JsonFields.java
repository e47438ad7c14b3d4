package io.streamwright.change.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the fields in a JSON text. It builds no values, and needs no JSON library on the application's class path. */
final class JsonFields {
    /** A schema registry puts this many bytes before the text. */
    private static final int MAX_PREFIX_BYTES = 5;

    private static final Pattern TOKEN = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"(\\s*+:\\s*+)?|[\\[\\]{}]");
    private static final Pattern BLANK = Pattern.compile("(?:null|false|0(?:\\.0+)?|\"\"|\\[\\s*]|\\{\\s*})\\s*[,}]");

    private JsonFields() {}

    /**
     * One occurrence of a field.
     *
     * @param parent the names of the enclosing fields, each followed by a dot
     * @param nameAt the index of the first byte of its name
     * @param isBlank whether it has a value that an absent field would get too, such as null or 0
     */
    record Field(String parent, String name, int nameAt, boolean isBlank) {
        String path() {
            return parent + name;
        }
    }

    /** Returns the fields in the order of the text; none if the bytes are not an object or array. */
    static List<Field> in(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1); // one character for each byte
        Matcher token = TOKEN.matcher(text)
                .region(text.length() > MAX_PREFIX_BYTES && bytes[0] == 0 ? MAX_PREFIX_BYTES : 0, text.length());
        Matcher blank = BLANK.matcher(text);
        List<Field> fields = new ArrayList<>();
        Deque<String> parents = new ArrayDeque<>();
        String next = "";
        for (boolean found = token.lookingAt(); found; found = !parents.isEmpty() && token.find()) {
            switch (text.charAt(token.start())) {
                case '{', '[' -> parents.push(next);
                case '}', ']' -> next = parents.isEmpty() ? "" : parents.pop();
                default -> {
                    if (token.start(2) >= 0 && !parents.isEmpty()) {
                        String name = new String(bytes, token.start(1), token.end(1) - token.start(1), UTF_8);
                        fields.add(new Field(
                                parents.element(),
                                name,
                                token.start(1),
                                blank.region(token.end(), text.length()).lookingAt()));
                        next = parents.element() + name + ".";
                    }
                }
            }
        }
        return parents.isEmpty() ? fields : List.of();
    }

    /** Returns a copy in which a field has a name that no class knows. */
    static byte[] hide(byte[] bytes, Field field) {
        byte[] copy = Arrays.copyOf(bytes, bytes.length + 1);
        System.arraycopy(bytes, field.nameAt, copy, field.nameAt + 1, bytes.length - field.nameAt);
        copy[field.nameAt] = '?';
        return copy;
    }
}
