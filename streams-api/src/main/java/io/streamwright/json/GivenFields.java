package io.streamwright.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the fields of a class for which an object has no value. Jackson does not tell them, so the object is buffered first. */
abstract class GivenFields extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    GivenFields(JsonDeserializer<?> standard) {
        super(standard);
    }

    /** Returns whether the parser is at something that counts as the property's value. */
    abstract boolean hasValue(JsonParser value, SettableBeanProperty property) throws IOException;

    /** Reads the buffered object, or rejects it. */
    abstract @Nullable Object read(JsonParser object, Set<String> missing, DeserializationContext context)
            throws IOException;

    @Override
    public final @Nullable Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        // After a type id, the parser is already inside the object.
        JsonToken token = parser.hasToken(JsonToken.START_OBJECT) ? parser.nextToken() : parser.currentToken();
        if (token != JsonToken.FIELD_NAME && token != JsonToken.END_OBJECT) {
            return super.deserialize(parser, context);
        }
        BeanDeserializerBase bean = (BeanDeserializerBase) _delegatee;
        Set<String> missing = new LinkedHashSet<>();
        bean.properties().forEachRemaining(property -> missing.add(property.getName()));
        TokenBuffer object = context.bufferForInputBuffering(parser);
        object.writeStartObject();
        for (; token == JsonToken.FIELD_NAME; token = parser.nextToken()) {
            SettableBeanProperty property = bean.findProperty(parser.currentName());
            object.writeFieldName(parser.currentName());
            parser.nextToken();
            if (property != null && hasValue(parser, property)) {
                missing.remove(property.getName());
            }
            object.copyCurrentStructure(parser);
        }
        object.writeEndObject();
        return read(object.asParserOnFirstToken(), missing, context);
    }
}
