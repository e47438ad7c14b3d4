package io.streamwright.examples.wordcount;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class WordsTest {
    @Test
    void letters_areCutAtEverythingElseAndLowered() {
        assertThat(Words.of("  To be,or NOT2be -- \"that's\" it"))
                .containsExactly("to", "be", "or", "not", "be", "that", "s", "it");
    }

    @Test
    void neighboursOfTheLettersInAscii_partWords() {
        assertThat(Words.of("a@b[c`d{e\0f")).containsExactly("a", "b", "c", "d", "e", "f");
    }

    @Test
    void lettersOfAnyAlphabet_belongToWords() {
        assertThat(Words.of("WÖRLD wo\u0308rld straße—Мир")).containsExactly("wörld", "wörld", "straße", "мир");
        assertThat(Words.of("it’s")).containsExactly("it", "s");
    }

    @Test
    void lineThatIsNotUtf8_isReadAsWindows1252() {
        assertThat(Words.decode("wörld".getBytes(StandardCharsets.ISO_8859_1))).isEqualTo("wörld");
    }

    @Test
    void lineWithoutLetters_hasNoWords() {
        assertThat(Words.of("")).isEmpty();
        assertThat(Words.of("1234 ----")).isEmpty();
    }
}
