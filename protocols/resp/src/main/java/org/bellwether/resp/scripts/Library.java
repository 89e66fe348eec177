package org.bellwether.resp.scripts;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The code of one `FUNCTION LOAD`, and the functions that it registers. With their names and flags stored, a node needs Lua only
/// to run one.
///
/// @param sha of the code
record Library(String name, Bytes sha, Bytes code, List<Export> functions) {
    static final String INVALID_NAME = "Library names can only contain letters, numbers, or"
            + " underscores(_) and must be at least one character long";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_]+");
    private static final String NAME_OPTION = "name=";

    /// A registered function.
    record Export(String name, @Nullable String description, Set<ScriptFlag> flags) {}

    static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /// Returns the name from the first line of the code.
    ///
    /// @throws CommandError if that line is invalid
    static String nameOf(Bytes code) {
        if (!Shebang.isIn(code.array())) throw new CommandError("ERR Missing library metadata");
        var words = Shebang.words(code.array());
        if (words == null) throw new CommandError("ERR Invalid library metadata");
        String name = null;
        for (var word : words.subList(1, words.size())) {
            if (!word.regionMatches(true, 0, NAME_OPTION, 0, NAME_OPTION.length()))
                throw new CommandError("ERR Invalid metadata value given: " + word);
            if (name != null) {
                throw new CommandError(
                        "ERR Invalid metadata value, name argument was given multiple times");
            }
            name = word.substring(NAME_OPTION.length());
        }
        if (name == null) throw new CommandError("ERR Library name was not given");
        if (!isName(name)) throw new CommandError("ERR " + INVALID_NAME);
        var engine = words.getFirst().substring(2);
        if (!engine.equalsIgnoreCase("lua"))
            throw new CommandError("ERR Engine '" + engine + "' not found");
        return name;
    }
}
