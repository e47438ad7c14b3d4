package io.streamwright.testing.oracle;

import com.google.common.collect.Sets;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * The random choices of one seed, in named steps: features, operators, records and disturbances. Each step has dice of
 * its own, so that omitting one changes the others as little as possible.
 */
final class Choices {
    private static final Set<Feature> ALWAYS = Feature.parse(System.getProperty("oracle.always", ""));

    private final long seed;
    private final Set<Feature> always;
    private final Predicate<String> keeps;
    private final Set<String> taken = new LinkedHashSet<>();
    private final Set<Feature> features = EnumSet.noneOf(Feature.class);

    Choices(long seed, Set<Feature> allowed, Predicate<String> keeps) {
        this(seed, allowed, ALWAYS, keeps);
    }

    Choices(long seed, Set<Feature> allowed, Set<Feature> always, Predicate<String> keeps) {
        this.seed = seed;
        this.always = always;
        this.keeps = keeps;
        for (Feature feature : Sets.immutableEnumSet(allowed)) {
            if ((has(Feature.LIFETIME) || !feature.isPartOfALifetime()) && isDrawn(feature) && takes(feature.name())) {
                features.add(feature);
            }
        }
    }

    private boolean isDrawn(Feature feature) {
        Dice dice = dice(feature.name());
        return always.contains(feature)
                || dice.oneIn(feature.oneSeedIn())
                || (has(Feature.STREAMS) && feature.isFrequentWithStreams() && dice.oneIn(2));
    }

    long seed() {
        return seed;
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    Dice dice(String step) {
        return new Dice(new SplittableRandom(seed).nextLong() + step.hashCode());
    }

    /** Returns whether a step is part of the trial. */
    boolean takes(String step) {
        boolean kept = keeps.test(step);
        if (kept) {
            taken.add(step);
        }
        return kept;
    }

    /** Returns the steps that were taken so far. */
    List<String> steps() {
        return List.copyOf(taken);
    }

    Choices only(Collection<String> steps) {
        return new Choices(seed, features, always, Set.copyOf(steps)::contains);
    }

    Choices withoutSteps(Predicate<String> isOmitted) {
        return new Choices(seed, features, always, step -> !isOmitted.test(step) && takes(step));
    }

    Choices without(Set<Feature> omitted) {
        return new Choices(seed, Sets.difference(features, omitted), always, this::takes);
    }
}
