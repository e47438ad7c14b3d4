package io.streamwright.testing.oracle;

/** The place of an {@link Action} in its {@link Lifetime}, with its random choices. */
record Step(int number, Dice dice) {
    static Step of(int number, Choices choices) {
        return new Step(number, choices.dice("d" + number));
    }

    String name() {
        return "d" + number;
    }

    @Override
    public String toString() {
        return name();
    }
}
