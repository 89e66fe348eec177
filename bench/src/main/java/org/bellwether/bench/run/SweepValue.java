package org.bellwether.bench.run;

import java.util.Locale;

/// A value of one type and size, on which the cases of a section of `sweep.txt` run.
///
/// @param section the prefix of the section's keys
/// @param number  its position among the section's sizes
/// @param bytes   of each element
/// @param fill    the commands that create it
/// @param count   a command whose reply no case may change
record SweepValue(String family, String section, int number, int elements, int bytes, String fill,
        String count) {
    static final int PIPELINE = 100;
    private static final int LINEAR_ELEMENTS_MAX = 1_000;
    private static final int LINEAR_BYTES_MAX = 400_000;

    /// Each command of a pipeline gets its own copy of a small collection, because a pipeline on one
    /// key would empty it or change its layout. The same holds for appending to a short string.
    int copies() {
        return elements <= PIPELINE && bytes <= 16 * 1024 ? PIPELINE : 1;
    }

    String key(int slot) {
        return section + ":" + number + ":" + slot % copies();
    }

    String smallestKey() {
        return section + ":0:0";
    }

    /// Returns the length of a pipeline whose commands each work on the whole value.
    int linearPipeline() {
        return Math.clamp(
                Math.min(LINEAR_ELEMENTS_MAX / elements, LINEAR_BYTES_MAX / (elements * bytes)), 1,
                elements == 1 ? PIPELINE : copies());
    }

    String describe() {
        return elements == 1
                ? String.format(Locale.ROOT, "%s, %,d B", family, bytes)
                : String.format(Locale.ROOT, "%s, %,d × %,d B", family, elements, bytes);
    }
}
