package org.bellwether.redis.key;

import org.bellwether.api.Expiry;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// Parses the option that sets an expiry, among the other options of a command. A command can have one such option, for
/// example `EX 10` or `PERSIST`. Its number is checked last, as in Redis.
public final class ExpiryChoice {
    private final Arguments arguments;
    private final String word;
    private final Expiry meaning;
    private boolean hasWord;
    private @Nullable ExpiryOption unit;
    private int numberIndex;

    /// @param word    lower-case name of the option without a number, for example `persist`
    /// @param meaning the expiry that this option sets
    public ExpiryChoice(Arguments arguments, String word, Expiry meaning) {
        this.arguments = arguments;
        this.word = word;
        this.meaning = meaning;
    }

    /// @return the index of the next option
    /// @throws CommandError if this is no such option, or a second one
    public int parse(int index) {
        if (arguments.is(index, word) && unit == null) {
            hasWord = true;
            return index + 1;
        }
        var option = ExpiryOption.at(arguments, index);
        if (option == null || hasWord || unit != null && !unit.equals(option))
            throw CommandError.syntax();
        unit = option;
        numberIndex = index + 1;
        return index + 2;
    }

    /// @param command its name, for the error
    /// @return null without such an option
    @Nullable
    public Expiry expiry(String command) {
        if (hasWord) return meaning;
        return unit == null ? null : unit.ofNewValue(arguments.integer(numberIndex), command);
    }
}
