package org.bellwether.resp.commands;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.frontend.security.AclRules;
import org.bellwether.frontend.security.AclText;
import org.bellwether.frontend.security.CommandKind;
import org.bellwether.frontend.security.CommandRule;
import org.bellwether.frontend.security.DatabaseSet;
import org.bellwether.frontend.security.GlobRule;
import org.bellwether.frontend.security.Rule;
import org.bellwether.redis.command.CommandTable;
import org.bellwether.resp.protocol.MissingCommands;
import org.bellwether.resp.session.ServedCommand;

/// The rules about commands while `ACL SETUSER` changes them. If the [kinds][CommandKind] of commands
/// can say the same, the user gets only those, which every release reads.
final class CommandRuleList {
    private static final String METRICS = "@metrics";

    private final CommandTable<ServedCommand> table;
    private final AclRules before;
    private final List<CommandRule> rules;
    private boolean isChanged;
    /// Whether a rule asks for the commands of an administrator by their category.
    private boolean asksForAdmin;

    CommandRuleList(CommandTable<ServedCommand> table, AclRules before) {
        this.table = table;
        this.before = before;
        this.rules = Stream.of(AclText.commands(before).split(" ", -1)).map(CommandRule::parse)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /// @return false if the rule names no command or category
    boolean add(String text) {
        var rule = CommandRule.parse(text);
        var word = rule.word();
        if (!AclText.COMMANDS.containsKey(word) && named(word).isEmpty())
            return MissingCommands.adviceFor(word) != null;
        isChanged = true;
        asksForAdmin |= rule.allows() && (word.equals("@admin") || word.equals("@dangerous"));
        boolean isAll = word.equals(CommandRule.ALL);
        // `+@all` says nothing about the metrics.
        rules.removeIf(each -> each.word().equals(word)
                || isAll && !(rule.allows() && each.word().equals(METRICS)));
        rules.add(isAll ? 0 : rules.size(), rule);
        return true;
    }

    private List<ServedCommand> named(String word) {
        return table.all().filter(command -> command.permissions().words().contains(word)).toList();
    }

    AclRules rulesWith(List<Rule> patterns, List<GlobRule> globs, DatabaseSet databases) {
        if (!isChanged)
            return new AclRules(patterns, before.commands(), globs, before.commandRules(),
                    databases);
        var kinds = EnumSet.noneOf(CommandKind.class);
        for (var rule : rules)
            AclText.apply(rule.allows(), rule.word(), kinds);
        var plain = new AclRules(patterns, kinds, globs, List.of(), databases);
        boolean isHalfAdmin = asksForAdmin && kinds.contains(CommandKind.ADMIN) && !plain.isAdmin();
        if (!isHalfAdmin && rules.stream().allMatch(this::isSaidByKinds)) return plain;
        var whole = EnumSet.allOf(CommandKind.class);
        if (!kinds.contains(CommandKind.METRICS)) whole.remove(CommandKind.METRICS);
        table.all().map(ServedCommand::permissions)
                .filter(each -> each.kind() != null && !each.isAllowedBy(rules))
                .forEach(each -> whole.remove(each.kind()));
        return new AclRules(patterns, whole, globs, rules, databases);
    }

    /// `@connection` also has `CLIENT KILL` and the like, which stay with the administrators.
    private boolean isSaidByKinds(CommandRule rule) {
        var word = rule.word();
        return AclText.COMMANDS.containsKey(word) || rule.allows() && !word.equals("client|list")
                && (word.equals("@connection")
                        || named(word).stream()
                                .allMatch(each -> each.permissions().kind() == null));
    }
}
