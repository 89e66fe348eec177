package org.bellwether.redis.command;

import java.util.List;
import java.util.Locale;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.KeyUse;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.StoreCall;
import org.bellwether.api.WaitForm;
import org.bellwether.jobs.QueueRole;
import org.bellwether.machine.call.CallDefinition;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.ReplyFormat;
import org.bellwether.redis.toolkit.ReplyWriter;

/// A command that reaches the state machine as the client has sent it, and whose reply reaches the
/// client as its [Handler] has written it.
public final class HandledCommand implements CallDefinition, CommandPlan.Planner, ReplyFormat {
    private final CommandSpec spec;
    private final Handler handler;
    private final CallTraits traits;
    private final String name;
    private final boolean writes;
    private final boolean onlyRemoves;
    private final boolean hasOnlyFirstKey;

    HandledCommand(CommandSpec spec, Handler handler, CallTraits traits) {
        this.spec = spec;
        this.handler = handler;
        this.traits = traits;
        var keys = spec.keys();
        this.name = spec.name().toUpperCase(Locale.ROOT).replace('|', '_');
        this.writes = spec.is(CommandFlag.WRITE);
        this.onlyRemoves = writes && !addsData()
                && keys.stream().noneMatch(key -> key.flags().contains(KeyFlag.INSERT));
        this.hasOnlyFirstKey = keys.size() == 1 && keys.getFirst().isFixed()
                && keys.getFirst().first() == 1 && keys.getFirst().last() == 0;
    }

    private boolean addsData() {
        return spec.is(CommandFlag.DENYOOM) || traits.addsData;
    }

    // For a front end.

    @Override
    public CommandPlan plan(PlanContext context, Arguments arguments) {
        var call = new StoreCall(this, traits.withoutWait.apply(arguments).allBytes(),
                context.isResp3());
        return new CommandPlan(writes
                ? new Command.DefinedCall(call)
                : new Read.DefinedQuery(call, context.clusterMillis(), context.randomSeed()), this);
    }

    @Override
    public void applied(Result result, ReplyWriter out) {
        if (result instanceof Result.Output(var reply)) {
            out.encoded(reply.array());
        } else if (traits.waitForm == WaitForm.MOVE) {
            out.nullBulkString();
        } else {
            out.nullArray();
        }
    }

    // The signature.

    @Override
    public String name() {
        return name;
    }

    @Override
    public String redisName() {
        return spec.name();
    }

    @Override
    public int arity() {
        return spec.arity();
    }

    @Override
    public boolean writes() {
        return writes;
    }

    @Override
    public boolean onlyRemoves() {
        return onlyRemoves;
    }

    @Override
    public boolean takesPayload() {
        return traits.takesPayload;
    }

    @Override
    public WaitForm waitForm() {
        return traits.waitForm;
    }

    @Override
    public List<Bytes> keys(List<Bytes> arguments) {
        return hasOnlyFirstKey ? List.of(arguments.getFirst()) : spec.keysIn(named(arguments));
    }

    @Override
    public KeyUse keyUse(List<Bytes> arguments) {
        var all = named(arguments);
        return traits.keyUse.apply(all, writes
                ? new KeyUse(spec.keysIn(all, KeySpec::showsValues),
                        spec.keysIn(all, key -> !key.isReadOnly()))
                : KeyUse.reading(keys(arguments)));
    }

    // For the state machine.

    @Override
    public Result perform(StoreCall call, CommandScope scope) {
        var invocation = new Invocation(this, call, scope);
        handler.perform(invocation);
        return invocation.result();
    }

    @Override
    public boolean isLimitedByMaxmemory() {
        return spec.is(CommandFlag.DENYOOM);
    }

    @Override
    public QueueRole queueRole() {
        return spec.queueRole();
    }

    @Override
    public ValueType awaitedType() {
        return traits.awaitedType;
    }

    private CallArguments named(List<Bytes> arguments) {
        return new CallArguments(spec.name(), arguments);
    }

    @Override
    public String toString() {
        return name;
    }
}
