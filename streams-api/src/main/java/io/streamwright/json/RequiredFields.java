package io.streamwright.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.time.temporal.Temporal;
import java.util.Date;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects an object that lacks a value for a field of its class. Jackson's own switches cover only the parameters of
 * constructors, and allow no exception for a single field.
 */
final class RequiredFields extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription description, JsonDeserializer<?> standard) {
        if (!(standard instanceof BeanDeserializerBase)) {
            return standard;
        }
        HashSet<String> optional = new HashSet<>();
        description.findProperties().stream()
                .filter(RequiredFields::isOptional)
                .forEach(property -> optional.add(property.getName()));
        return new Checked(standard, optional);
    }

    private static boolean isOptional(BeanPropertyDefinition property) {
        return property.getRawPrimaryType().getName().startsWith("java.util.Optional")
                || Stream.of(
                                property.getConstructorParameter(),
                                property.getField(),
                                property.getGetter(),
                                property.getSetter())
                        .filter(Objects::nonNull)
                        .flatMap(RequiredFields::declarationAndType)
                        .map(AnnotatedElement::getAnnotations)
                        .flatMap(Stream::of)
                        .map(Annotation::annotationType)
                        .anyMatch(annotation -> annotation.getSimpleName().equals("Nullable"));
    }

    /** Returns the places of a {@code Nullable} annotation, which differ between the libraries that define one. */
    private static Stream<AnnotatedElement> declarationAndType(AnnotatedMember member) {
        if (member instanceof AnnotatedParameter given) {
            Parameter parameter = ((Executable) given.getMember()).getParameters()[given.getIndex()];
            return Stream.of(parameter, parameter.getAnnotatedType());
        }
        if (member.getMember() instanceof Field field) {
            return Stream.of(field, field.getAnnotatedType());
        }
        return member.getMember() instanceof Method method
                ? Stream.of(method, method.getAnnotatedReturnType())
                : Stream.empty();
    }

    private static final class Checked extends GivenFields {
        private static final long serialVersionUID = 1L;

        private final HashSet<String> optional;

        Checked(JsonDeserializer<?> standard, Set<String> optional) {
            super(standard);
            this.optional = new HashSet<>(optional);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Checked(standard, optional);
        }

        @Override
        @Nullable
        Object read(JsonParser object, Set<String> missing, DeserializationContext context) throws IOException {
            missing.removeAll(optional);
            if (!missing.isEmpty()) {
                throw new JsonErrors.Rejection(object, "no value for " + String.join(", ", missing));
            }
            return _delegatee.deserialize(object, context);
        }

        @Override
        boolean hasValue(JsonParser value, SettableBeanProperty property) throws IOException {
            JavaType type = property.getType();
            boolean isTime = type.isTypeOrSubTypeOf(Temporal.class) || type.isTypeOrSubTypeOf(Date.class);
            if (isTime && value.currentToken().isNumeric() && property.getAnnotation(JsonFormat.class) == null) {
                throw new JsonErrors.Rejection(
                        value,
                        property.getName()
                                + " is a number, whose unit is unknown; write an ISO 8601 time, or declare a long");
            }
            // Jackson reads an empty string as null for times, ids and the like.
            boolean takesEmptyText = type.isTypeOrSuperTypeOf(String.class) || type.isArrayType();
            return !value.hasToken(JsonToken.VALUE_NULL)
                    && (takesEmptyText || !value.hasToken(JsonToken.VALUE_STRING) || value.getTextLength() > 0);
        }
    }
}
