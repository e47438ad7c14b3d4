package io.streamwright.examples.wordcount;

import com.google.common.base.Ascii;
import com.google.common.base.Utf8;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Splits text into lower-case words. A word is a run of letters, in any alphabet. */
final class Words {
    private static final int CASE_BIT = 0x20;
    private static final Pattern WORD = Pattern.compile("\\p{L}[\\p{L}\\p{M}]*");
    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

    private Words() {}

    /** Decodes a line as UTF-8, or as Windows-1252 if it is not valid UTF-8. */
    static String decode(byte[] line) {
        String text = new String(line, StandardCharsets.UTF_8);
        return text.indexOf('\uFFFD') < 0 || Utf8.isWellFormed(line) ? text : new String(line, WINDOWS_1252);
    }

    /** Returns the words of a line in their order. */
    static List<String> of(String line) {
        List<String> words = new ArrayList<>();
        byte[] word = new byte[line.length()];
        int length = 0;
        for (int index = 0; index < line.length(); index++) {
            char character = line.charAt(index);
            if (isLetter(character)) {
                word[length++] = (byte) (character | CASE_BIT);
            } else if (character > Ascii.MAX && mayBeInWord(character)) {
                return ofUnicode(line);
            } else if (length > 0) {
                words.add(text(word, length));
                length = 0;
            }
        }
        if (length > 0) {
            words.add(text(word, length));
        }
        return words;
    }

    private static boolean mayBeInWord(char character) {
        return Character.isUnicodeIdentifierPart(character) || Character.isSurrogate(character);
    }

    /** The general, slower path. A letter with a combining accent equals the accented letter. */
    private static List<String> ofUnicode(String line) {
        return WORD.matcher(Normalizer.normalize(line, Normalizer.Form.NFC))
                .results()
                .map(word -> word.group().toLowerCase(Locale.ROOT))
                .toList();
    }

    private static String text(byte[] word, int length) {
        return new String(word, 0, length, StandardCharsets.ISO_8859_1);
    }

    static boolean isLetter(int character) {
        int lower = character | CASE_BIT;
        return lower >= 'a' && lower <= 'z';
    }
}
