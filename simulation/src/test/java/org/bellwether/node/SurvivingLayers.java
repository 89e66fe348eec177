package org.bellwether.node;

import org.bellwether.machine.Layers;
import org.bellwether.machine.Machine;
import org.bellwether.node.writes.WriteSafeguards;
import org.bellwether.storage.Storage;
import org.jspecify.annotations.Nullable;

/// Lets a leader go on with the layers of its previous term.
public final class SurvivingLayers extends WriteSafeguards {
    private @Nullable Layers layers;

    @Override
    public Layers firstLayers(Machine machine, Storage tables) {
        if (layers == null) layers = super.firstLayers(machine, tables);
        return layers;
    }
}
