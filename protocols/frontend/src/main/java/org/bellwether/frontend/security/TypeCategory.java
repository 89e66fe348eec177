package org.bellwether.frontend.security;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A category of Redis with the commands on one type of value, which `ACL SETUSER` can allow and forbid.
///
/// @param word as in `ACL SETUSER`, such as `@hash`
public record TypeCategory(String word, CommandKind reading, CommandKind writing) {

    public static final List<TypeCategory> ALL = List.of(
            new TypeCategory("@hash", CommandKind.READ_HASH, CommandKind.WRITE_HASH),
            new TypeCategory("@list", CommandKind.READ_LIST, CommandKind.WRITE_LIST),
            new TypeCategory("@set", CommandKind.READ_SET, CommandKind.WRITE_SET),
            new TypeCategory("@sortedset", CommandKind.READ_SORTED_SET,
                    CommandKind.WRITE_SORTED_SET),
            new TypeCategory("@stream", CommandKind.READ_STREAM, CommandKind.WRITE_STREAM),
            new TypeCategory("@geo", CommandKind.READ_GEO, CommandKind.WRITE_GEO),
            new TypeCategory("@bitmap", CommandKind.READ_BITMAP, CommandKind.WRITE_BITMAP),
            new TypeCategory("@hyperloglog", CommandKind.READ_HYPERLOGLOG,
                    CommandKind.WRITE_HYPERLOGLOG));

    /// Returns null if the word names another category.
    public static @Nullable TypeCategory named(String word) {
        return ALL.stream().filter(each -> each.word.equals(word)).findFirst().orElse(null);
    }
}
