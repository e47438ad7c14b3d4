package io.streamwright.runtime;

import com.google.common.base.Preconditions;
import java.util.Optional;

/**
 * An application's part in a switch, as one of its instances knows it.
 *
 * <p>Commands with a retired application's id fail, except {@code clear-up}, {@code dead-letters list} and {@code savepoint create --retired}.
 * A shadow whose original is retired for another warns, is not ready, and refuses to start.
 *
 * @param counterpart the id of a shadow's original, or of a retired application's successor; otherwise empty
 */
public record ApplicationRole(Kind kind, Optional<String> counterpart) {
    public static final ApplicationRole UNKNOWN = new ApplicationRole(Kind.UNKNOWN, Optional.empty());
    public static final ApplicationRole PRODUCTION = new ApplicationRole(Kind.PRODUCTION, Optional.empty());

    /** The roles. */
    public enum Kind {
        /** The instance has not started yet. */
        UNKNOWN,
        /** The application writes its real outputs. It may have been a shadow. */
        PRODUCTION,
        /** It writes copies of its outputs, until a switch. */
        SHADOW,
        /** Its successor has its outputs. This is final. */
        RETIRED
    }

    public ApplicationRole {
        Preconditions.checkArgument(
                counterpart.isPresent() == (kind == Kind.SHADOW || kind == Kind.RETIRED),
                "role %s does not fit the counterpart %s",
                kind,
                counterpart);
    }

    public static ApplicationRole shadowOf(String original) {
        return new ApplicationRole(Kind.SHADOW, Optional.of(original));
    }

    public static ApplicationRole retiredFor(String successor) {
        return new ApplicationRole(Kind.RETIRED, Optional.of(successor));
    }

    public boolean isShadow() {
        return kind == Kind.SHADOW;
    }

    public boolean isRetired() {
        return kind == Kind.RETIRED;
    }

    /** Returns the role in words, such as {@code shadow of shop}. */
    @Override
    public String toString() {
        return switch (kind) {
            case UNKNOWN -> "unknown";
            case PRODUCTION -> "production";
            case SHADOW -> "shadow of " + counterpart.orElseThrow();
            case RETIRED -> "retired for " + counterpart.orElseThrow();
        };
    }
}
