package io.streamwright.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.google.common.collect.Range;
import com.google.common.primitives.Primitives;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a value that Jackson would change to make it fit a number or boolean, such as 12.99 or an empty string for a
 * {@code long}. Jackson's own switches would also reject 12.0 and "12", which lose nothing.
 */
final class ExactValues extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;
    private static final Set<Class<?>> CHECKED = Set.of(
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            AtomicInteger.class,
            AtomicLong.class,
            Float.class,
            Double.class,
            BigDecimal.class,
            Boolean.class);
    private static final Set<Class<?>> LONGS = Set.of(Long.class, AtomicLong.class);
    private static final Range<BigDecimal> RANGE_OF_LONG =
            Range.closed(BigDecimal.valueOf(Long.MIN_VALUE), BigDecimal.valueOf(Long.MAX_VALUE));

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription description, JsonDeserializer<?> standard) {
        return checked(standard, description.getBeanClass(), false);
    }

    @Override
    public JsonDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config, ArrayType type, BeanDescription description, JsonDeserializer<?> standard) {
        Class<?> element = type.getContentType().getRawClass();
        return element.isPrimitive() ? checked(standard, element, true) : standard;
    }

    private static JsonDeserializer<?> checked(JsonDeserializer<?> standard, Class<?> type, boolean isArray) {
        Class<?> boxed = Primitives.wrap(type);
        return CHECKED.contains(boxed) ? new Checked(standard, boxed, isArray) : standard;
    }

    private static boolean fits(JsonParser value, Class<?> type) throws IOException {
        if (value.hasToken(JsonToken.VALUE_STRING)) {
            String text = value.getText().strip();
            return !text.isEmpty() && !text.equals("null");
        }
        if (!value.hasToken(JsonToken.VALUE_NUMBER_INT) && !value.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
            return true; // Jackson rejects the other tokens
        }
        boolean isInteger = value.hasToken(JsonToken.VALUE_NUMBER_INT);
        if (type == Boolean.class) {
            return value.getText().equals("0") || value.getText().equals("1");
        }
        if (type == Double.class || type == Float.class) {
            Number rounded = type == Float.class ? (Number) value.getFloatValue() : (Number) value.getDoubleValue();
            return Double.isFinite(rounded.doubleValue()) && (!isInteger || keepsDigits(value.getText(), rounded));
        }
        boolean isWhole = isInteger || type == BigDecimal.class || isWhole(value.getDecimalValue(), type);
        return isWhole && (type != Byte.class || value.getIntValue() <= Byte.MAX_VALUE);
    }

    /** Jackson would check the range of a long only after rounding to a double. */
    private static boolean isWhole(BigDecimal number, Class<?> type) {
        return number.stripTrailingZeros().scale() <= 0 && (!LONGS.contains(type) || RANGE_OF_LONG.contains(number));
    }

    /** Returns whether an integer is the exact value of a floating-point number, or the way that number is printed. */
    private static boolean keepsDigits(String integer, Number rounded) {
        BigDecimal written = new BigDecimal(integer);
        return written.compareTo(new BigDecimal(rounded.doubleValue())) == 0
                || written.compareTo(new BigDecimal(rounded.toString())) == 0;
    }

    /** Keeps all digits of a checked long that is written with a fraction or an exponent, which Jackson would round to a double. */
    private static class ExactLongs extends JsonParserDelegate {
        ExactLongs(JsonParser parser) {
            super(parser);
        }

        @Override
        public long getLongValue() throws IOException {
            return hasToken(JsonToken.VALUE_NUMBER_FLOAT) ? getDecimalValue().longValueExact() : super.getLongValue();
        }

        @Override
        public long getValueAsLong() throws IOException {
            return hasToken(JsonToken.VALUE_NUMBER_FLOAT) ? getLongValue() : super.getValueAsLong();
        }
    }

    private static final class Checked extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        private final Class<?> type;
        private final boolean isArray;

        Checked(JsonDeserializer<?> standard, Class<?> type, boolean isArray) {
            super(standard);
            this.type = type;
            this.isArray = isArray;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Checked(standard, type, isArray);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            if (!isArray) {
                check(parser);
                return super.deserialize(
                        parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT) ? new ExactLongs(parser) : parser, context);
            }
            JsonParser elements = new ExactLongs(parser) {
                @Override
                public @Nullable JsonToken nextToken() throws IOException {
                    JsonToken token = super.nextToken();
                    check(parser);
                    return token;
                }
            };
            return super.deserialize(elements, context);
        }

        private void check(JsonParser value) throws IOException {
            if (!fits(value, type)) {
                throw new JsonErrors.Rejection(value, JsonErrors.notOfType(Primitives.unwrap(type)));
            }
        }
    }
}
