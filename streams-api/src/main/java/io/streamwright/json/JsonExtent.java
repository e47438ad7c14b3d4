package io.streamwright.json;

import com.fasterxml.jackson.core.StreamReadConstraints;

/**
 * Upper bounds for the parts of a JSON document that a reader limits. Measuring them costs far less than parsing.
 *
 * @param depth how deeply objects and arrays are nested
 * @param textBytes the longest string or field name
 * @param numberChars the longest number, also within a string
 */
record JsonExtent(int depth, int textBytes, int numberChars) {
    /** Values of this depth fit on any thread's stack. */
    private static final int SAFE_DEPTH = 100;

    static JsonExtent of(byte[] json) {
        int depth = 0;
        int maxDepth = 0;
        int maxText = 0;
        int maxNumber = 0;
        int textStart = -1;
        int number = 0;
        for (int index = 0; index < json.length; index++) {
            byte next = json[index];
            number = (next >= '0' && next <= '9') || next == '.' || next == 'E' || next == '+' || next == '-'
                    ? number + 1
                    : 0;
            maxNumber = Math.max(maxNumber, number);
            if (textStart < 0) {
                switch (next) {
                    case '{', '[' -> maxDepth = Math.max(maxDepth, ++depth);
                    case '}', ']' -> depth--;
                    case '"' -> textStart = index;
                    default -> {}
                }
            } else if (next == '\\') {
                index++;
            } else if (next == '"') {
                maxText = Math.max(maxText, index - textStart);
                textStart = -1;
            }
        }
        return new JsonExtent(maxDepth, maxText, maxNumber);
    }

    boolean mayExceed(StreamReadConstraints limits) {
        return depth > Math.min(SAFE_DEPTH, limits.getMaxNestingDepth())
                || textBytes > Math.min(limits.getMaxNameLength(), limits.getMaxStringLength())
                || numberChars > limits.getMaxNumberLength();
    }
}
