package io.streamwright.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.util.NameTransformer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import com.google.common.base.Defaults;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Rejects an object whose primitive field would become 0 or false, only because the JSON has null or nothing for it.
 *
 * <p>An absent field is accepted if its class gives it another default, or omits defaults by {@link JsonInclude}.
 */
final class GivenPrimitives extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription description, JsonDeserializer<?> standard) {
        // Jackson has one description for both long and Long.
        if (standard.handledType() != null && standard.handledType().isPrimitive()) {
            return new Primitive(standard, standard.handledType(), false);
        }
        if (!(standard instanceof BeanDeserializerBase)) {
            return standard;
        }
        JsonInclude.Value ofClass = description.findPropertyInclusion(JsonInclude.Value.empty());
        HashMap<String, AnnotatedMember> assigned = new HashMap<>();
        for (BeanPropertyDefinition property : description.findProperties()) {
            AnnotatedMember accessor = property.getAccessor();
            if (property.getRawPrimaryType().isPrimitive()
                    && !property.hasConstructorParameter()
                    && accessor != null
                    && !omitsDefaults(ofClass.withOverrides(property.findInclusion()))) {
                accessor.fixAccess(true);
                assigned.put(property.getName(), accessor);
            }
        }
        return assigned.isEmpty() ? standard : new Assigned(standard, assigned);
    }

    private static boolean omitsDefaults(JsonInclude.Value inclusion) {
        return inclusion.getValueInclusion() == JsonInclude.Include.NON_DEFAULT;
    }

    private static JsonErrors.Rejection missing(JsonParser parser, String what) {
        return new JsonErrors.Rejection(
                parser, "no value for " + what + ". If it is optional, declare a type such as Long, which can be null");
    }

    /** Jackson asks it about each null, and about each absent parameter of a constructor. */
    private static final class Primitive extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        private final Class<?> type;
        private final boolean mayBeAbsent;

        Primitive(JsonDeserializer<?> standard, Class<?> type, boolean mayBeAbsent) {
            super(standard);
            this.type = type;
            this.mayBeAbsent = mayBeAbsent;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Primitive(standard, type, mayBeAbsent);
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property)
                throws JsonMappingException {
            JsonDeserializer<?> standard =
                    context.handleSecondaryContextualization(_delegatee, property, context.constructType(type));
            return new Primitive(
                    standard, type, property != null && omitsDefaults(inclusionOf(property, context.getConfig())));
        }

        private static JsonInclude.Value inclusionOf(BeanProperty property, DeserializationConfig config) {
            JsonInclude.Value own = property.findPropertyInclusion(config, Object.class);
            return property.getMember() == null
                    ? own
                    : config.introspectClassAnnotations(property.getMember().getDeclaringClass())
                            .findPropertyInclusion(JsonInclude.Value.empty())
                            .withOverrides(own);
        }

        @Override
        public Object getNullValue(DeserializationContext context) throws JsonErrors.Rejection {
            throw missing(context.getParser(), "a " + type);
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) throws JsonErrors.Rejection {
            return mayBeAbsent ? Objects.requireNonNull(Defaults.defaultValue(type)) : getNullValue(context);
        }
    }

    /** Finds the absent ones among the fields that are assigned after the construction. */
    private static final class Assigned extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        private final HashMap<String, AnnotatedMember> accessors;

        Assigned(JsonDeserializer<?> standard, Map<String, AnnotatedMember> accessors) {
            super(standard);
            this.accessors = new HashMap<>(accessors);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Assigned(standard, accessors);
        }

        /** The fields of an unwrapped object lie among those of its parent. */
        @Override
        public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer names) {
            return ((BeanDeserializerBase) _delegatee).unwrappingDeserializer(names);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            // After a type id, the parser is already inside the object.
            JsonToken token = parser.hasToken(JsonToken.START_OBJECT) ? parser.nextToken() : parser.currentToken();
            if (token != JsonToken.FIELD_NAME && token != JsonToken.END_OBJECT) {
                return super.deserialize(parser, context);
            }
            BeanDeserializerBase bean = (BeanDeserializerBase) _delegatee;
            Map<String, AnnotatedMember> absent = new TreeMap<>(accessors);
            TokenBuffer object = context.bufferForInputBuffering(parser);
            object.writeStartObject();
            for (; token == JsonToken.FIELD_NAME; token = parser.nextToken()) {
                SettableBeanProperty property = bean.findProperty(parser.currentName());
                if (property != null) {
                    absent.remove(property.getName());
                }
                object.copyCurrentStructure(parser);
            }
            object.writeEndObject();
            Object value = super.deserialize(object.asParserOnFirstToken(), context);
            absent.entrySet()
                    .removeIf(field -> bean.findProperty(field.getKey()) == null // it is only written
                            || !Objects.equals(
                                    field.getValue().getValue(value),
                                    Defaults.defaultValue(field.getValue().getRawType())));
            if (!absent.isEmpty()) {
                throw missing(parser, String.join(", ", absent.keySet()));
            }
            return value;
        }
    }
}
