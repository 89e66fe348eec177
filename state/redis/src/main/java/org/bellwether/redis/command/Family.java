package org.bellwether.redis.command;

import java.util.List;

/// Commands with a common group in `COMMAND DOCS`, and common categories of permissions.
public record Family(String group, AclCategory... categories) {
    public static final Family KEY = new Family("generic", AclCategory.KEYSPACE);
    public static final Family STRING = new Family("string", AclCategory.STRING);
    public static final Family HASH = new Family("hash", AclCategory.HASH);
    public static final Family LIST = new Family("list", AclCategory.LIST);
    public static final Family SET = new Family("set", AclCategory.SET);
    public static final Family SORTED_SET = new Family("sorted-set", AclCategory.SORTEDSET);
    public static final Family STREAM = new Family("stream", AclCategory.STREAM);
    public static final Family GEO = new Family("geo", AclCategory.GEO);
    public static final Family BITMAP = new Family("bitmap", AclCategory.BITMAP);
    public static final Family HYPERLOGLOG = new Family("hyperloglog", AclCategory.HYPERLOGLOG);

    /// Begins the definition of a command.
    ///
    /// @param arity see [CommandSpec#arity]
    public DefinitionBuilder command(String name, int arity, CommandFlag... flags) {
        return new DefinitionBuilder(group, name, arity, flags).in(categories);
    }

    /// Begins the definition of a command that only has subcommands. As in Redis, only its `HELP`
    /// is in the family's categories.
    public DefinitionBuilder container(String name, String helpVersion,
            List<CommandDefinition> subcommands) {
        return new DefinitionBuilder(group, name, -2).subcommands(subcommands)
                .help(helpVersion, categories);
    }
}
