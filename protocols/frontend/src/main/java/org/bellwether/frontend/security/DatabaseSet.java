package org.bellwether.frontend.security;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bellwether.api.Limits;

/// The databases whose keys a user may use.
///
/// @param bits one for each database
public record DatabaseSet(int bits) {
    public static final DatabaseSet ALL = new DatabaseSet((1 << Limits.DATABASES) - 1);
    public static final DatabaseSet NONE = new DatabaseSet(0);

    public DatabaseSet {
        if (bits >>> Limits.DATABASES != 0)
            throw new IllegalArgumentException("unknown databases in the bits " + bits);
    }

    /// @throws IllegalArgumentException unless each text is the number of a database
    public static DatabaseSet parse(List<String> numbers) {
        int bits = 0;
        for (var number : numbers) {
            if (!number.matches("[0-9]{1,2}") || Integer.parseInt(number) >= Limits.DATABASES) {
                throw new IllegalArgumentException(
                        "a database is a number from 0 to " + (Limits.DATABASES - 1));
            }
            bits |= 1 << Integer.parseInt(number);
        }
        return new DatabaseSet(bits);
    }

    public boolean isAll() {
        return bits == ALL.bits;
    }

    public boolean contains(int database) {
        return (bits >>> database & 1) != 0;
    }

    public List<Integer> numbers() {
        return IntStream.range(0, Limits.DATABASES).filter(this::contains).boxed().toList();
    }

    /// Returns the rule of `ACL SETUSER`; empty for all databases, which a user has by default.
    public String toRule() {
        if (bits == 0) return "resetdbs";
        return isAll()
                ? ""
                : numbers().stream().map(String::valueOf)
                        .collect(Collectors.joining(",", "db=", ""));
    }
}
