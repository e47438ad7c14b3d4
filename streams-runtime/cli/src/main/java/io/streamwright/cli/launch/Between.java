package io.streamwright.cli.launch;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The inclusive range of an integer option, which {@link Launcher} enforces. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Between {
    long min() default 1;

    long max() default Integer.MAX_VALUE;
}
