package org.bellwether.machine.call;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyUse;
import org.bellwether.api.RedisSignature;
import org.bellwether.api.StoreCall;
import org.bellwether.api.WaitForm;
import org.bellwether.fields.PopId;

/// The signature of a pop that keeps its elements for redelivery. As a part of the call, the ID
/// passes through forwards and the queues of blocking calls.
public record KeepingPop(RedisSignature pop, PopId popId) implements RedisSignature, PopId.Carrier {
    public static StoreCall of(StoreCall call, PopId id) {
        return new StoreCall(new KeepingPop(call.signature(), id), call.arguments(),
                call.isResp3());
    }

    @Override
    public String name() {
        return pop.name();
    }

    @Override
    public String redisName() {
        return pop.redisName();
    }

    @Override
    public int arity() {
        return pop.arity();
    }

    @Override
    public boolean writes() {
        return pop.writes();
    }

    @Override
    public boolean onlyRemoves() {
        return pop.onlyRemoves();
    }

    @Override
    public boolean takesPayload() {
        return pop.takesPayload();
    }

    @Override
    public WaitForm waitForm() {
        return pop.waitForm();
    }

    @Override
    public List<Bytes> keys(List<Bytes> arguments) {
        return pop.keys(arguments);
    }

    @Override
    public KeyUse keyUse(List<Bytes> arguments) {
        return pop.keyUse(arguments);
    }
}
