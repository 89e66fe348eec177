package org.bellwether.bench.run;

import java.util.function.DoubleFunction;
import java.util.stream.DoubleStream;

/// One figure over several rounds. All three values are NaN if there was no round.
record Spread(double median, double least, double most) {
    static Spread of(DoubleStream rounds) {
        var sorted = rounds.sorted().toArray();
        if (sorted.length == 0) return new Spread(Double.NaN, Double.NaN, Double.NaN);
        return new Spread((sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2,
                sorted[0], sorted[sorted.length - 1]);
    }

    /// Returns the median, and the range in brackets.
    String format(DoubleFunction<String> number) {
        var text = number.apply(median);
        return least < most
                ? text + " (" + number.apply(least) + "–" + number.apply(most) + ")"
                : text;
    }
}
