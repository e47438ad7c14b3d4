package io.streamwright.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonParser;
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
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.util.NameTransformer;
import com.google.common.base.Defaults;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Rejects an object whose primitive field would become 0 or false, only because the JSON has null or nothing for it.
 *
 * <p>An absent field is accepted if its class gives it another default, ignores it, or omits defaults by {@link JsonInclude}.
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
        boolean assignsAny = description.findProperties().stream()
                .anyMatch(property -> property.getRawPrimaryType().isPrimitive()
                        && !property.hasConstructorParameter()
                        && property.getNonConstructorMutator() != null);
        return assignsAny ? new Assigned(standard) : standard;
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
            DeserializationConfig config = context.getConfig();
            return new Primitive(
                    standard,
                    type,
                    property != null && (omitsDefaults(inclusionOf(property, config)) || isIgnored(property, config)));
        }

        /** An ignored component of a record is still a parameter of its constructor, and no input can give it a value. */
        private static boolean isIgnored(BeanProperty property, DeserializationConfig config) {
            if (!(property.getMember() instanceof AnnotatedParameter parameter)) {
                return false;
            }
            BeanDescription owner = config.introspect(config.constructType(parameter.getDeclaringClass()));
            JsonIgnoreProperties.Value listed =
                    config.getDefaultPropertyIgnorals(owner.getBeanClass(), owner.getClassInfo());
            return owner.findProperties().stream()
                            .noneMatch(read -> read.getName().equals(property.getName()))
                    || owner.getIgnoredPropertyNames().contains(property.getName())
                    || (listed != null && listed.findIgnoredForDeserialization().contains(property.getName()));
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

    /** Looks at the fields that are assigned after the construction, or by a builder. */
    private static final class Assigned extends GivenFields {
        private static final long serialVersionUID = 1L;

        private final ConcurrentHashMap<Class<?>, Map<String, AnnotatedMember>> accessors = new ConcurrentHashMap<>();

        Assigned(JsonDeserializer<?> standard) {
            super(standard);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Assigned(standard);
        }

        /** The fields of an unwrapped object lie among those of its parent. */
        @Override
        public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer names) {
            return ((BeanDeserializerBase) _delegatee).unwrappingDeserializer(names);
        }

        @Override
        boolean hasValue(JsonParser value, SettableBeanProperty property) {
            return true; // a null is rejected when it is read
        }

        @Override
        @Nullable
        Object read(JsonParser object, Set<String> missing, DeserializationContext context) throws IOException {
            Object value = _delegatee.deserialize(object, context);
            if (value == null) {
                return null;
            }
            Map<String, AnnotatedMember> required =
                    accessors.computeIfAbsent(value.getClass(), type -> requiredIn(type, context.getConfig()));
            missing.removeIf(name -> {
                AnnotatedMember field = required.get(name);
                return field == null
                        || !Objects.equals(field.getValue(value), Defaults.defaultValue(field.getRawType()));
            });
            if (!missing.isEmpty()) {
                throw missing(object, String.join(", ", missing));
            }
            return value;
        }

        private static Map<String, AnnotatedMember> requiredIn(Class<?> type, DeserializationConfig config) {
            BeanDescription description = config.introspect(config.constructType(type));
            JsonInclude.Value ofClass = description.findPropertyInclusion(JsonInclude.Value.empty());
            Map<String, AnnotatedMember> required = new HashMap<>();
            for (BeanPropertyDefinition property : description.findProperties()) {
                AnnotatedMember accessor = property.getAccessor();
                if (accessor != null
                        && accessor.getRawType().isPrimitive()
                        && !omitsDefaults(ofClass.withOverrides(property.findInclusion()))) {
                    accessor.fixAccess(true);
                    required.put(property.getName(), accessor);
                }
            }
            return required;
        }
    }
}
