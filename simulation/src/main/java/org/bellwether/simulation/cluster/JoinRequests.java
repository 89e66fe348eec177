package org.bellwether.simulation.cluster;

import java.time.Duration;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.bellwether.api.Address;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.jspecify.annotations.Nullable;

/// The requests with which one machine joins the cluster. Repeated requests have the same nonce.
final class JoinRequests {
    private final World world;
    private final Chance chance;
    private final int index;
    private final BooleanSupplier isOutsider;
    private final Consumer<Result.Joined> onJoined;
    private @Nullable UUID nonce;
    private final String name;

    JoinRequests(World world, Chance chance, int index, BooleanSupplier isOutsider,
            Consumer<Result.Joined> onJoined) {
        this.world = world;
        this.chance = chance;
        this.index = index;
        this.isOutsider = isOutsider;
        this.onJoined = onJoined;
        this.name = "n" + (index + 1);
    }

    /// Makes the next request that of a new node.
    void forgetIdentity() {
        nonce = null;
    }

    /// Sends requests through the given nodes until one is granted.
    void send(Supplier<SimulatedNode> through, boolean standby) {
        if (!isOutsider.getAsBoolean()) return;
        if (nonce == null)
            nonce = new UUID(chance.number(), index);
        else
            world.counts().count(FaultCounts.Kind.JOINS_REPEATED);
        var address = new Address("10.0.0." + (index + 1), 7501);
        var join = new Command.Join(nonce, name, address, new Address(address.host(), 7401),
                standby);
        boolean[] answered = {false};
        through.get().onLoop(node -> node.store().write(join, Duration.ofSeconds(1), outcome -> {
            if (answered[0] || !isOutsider.getAsBoolean()) return;
            answered[0] = true;
            if (outcome instanceof Outcome.Applied(Result.Joined joined, var _)) {
                onJoined.accept(joined);
            } else {
                world.after(100 * World.MILLI, () -> send(through, standby));
            }
        }));
        // The node that got the request may have died.
        world.after(2 * World.SECOND, () -> {
            if (!answered[0] && isOutsider.getAsBoolean()) {
                answered[0] = true;
                send(through, standby);
            }
        });
    }
}
