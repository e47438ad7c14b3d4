package io.streamwright.change.command;

import com.google.common.base.Strings;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Guards commands against a mistyped application id. */
public final class KnownIds {
    private static final int MAX_LISTED_IDS = 20;

    private KnownIds() {}

    /** Throws an {@link IllegalArgumentException} if the application has neither offsets nor internal topics. */
    public static void require(ApplicationLog application, String address, String participle) {
        if (!application.offsets().isEmpty()
                || !Inventory.take(new Preflight(application, Set.of(), IllegalArgumentException::new), Set.of())
                        .own()
                        .names()
                        .isEmpty()) {
            return;
        }
        String id = application.id();
        Set<String> ids = new TreeSet<>(application.log().topics().groupIds());
        ids.remove(id);
        List<String> closest = ids.stream()
                .sorted(Comparator.comparingInt(
                        other -> -Strings.commonPrefix(other, id).length()))
                .limit(MAX_LISTED_IDS)
                .toList();
        throw new IllegalArgumentException("application " + id + " has no offsets and no internal topics at " + address
                + ", so nothing was " + participle + ". Known application and group ids: " + closest
                + (ids.size() > closest.size() ? " and " + (ids.size() - closest.size()) + " more" : ""));
    }
}
