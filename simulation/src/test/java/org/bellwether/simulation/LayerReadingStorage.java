package org.bellwether.simulation;

import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.Layers;
import org.bellwether.machine.Machine;
import org.bellwether.machine.views.AppliedKeyspace;
import org.bellwether.node.writes.WriteSafeguards;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.Storage;
import org.jspecify.annotations.Nullable;

/// Lets the reads on a leader see its layers, as its writes do.
final class LayerReadingStorage extends ForwardingStorage {
    private static final StackWalker CALLERS = StackWalker
            .getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    /// A simulated process makes its storage, and then its safeguards.
    private static final ThreadLocal<LayerReadingStorage> LAST_MADE = new ThreadLocal<>();

    private @Nullable Layers layers;

    /// Gives the layers of each term to the storage.
    static final class Safeguards extends WriteSafeguards {
        private final LayerReadingStorage storage = LAST_MADE.get();

        @Override
        public Layers firstLayers(Machine machine, Storage tables) {
            var first = super.firstLayers(machine, tables);
            storage.layers = first;
            return first;
        }
    }

    LayerReadingStorage(Storage real) {
        super(real);
        LAST_MADE.set(this);
    }

    /// The layers of a term that has ended are soon behind the tables, and would be another bug.
    @Override
    public @Nullable Versioned get(Bytes key) {
        return layers != null && layers.revision().compareTo(revision()) > 0 && isRead()
                ? layers.get(key)
                : super.get(key);
    }

    private static boolean isRead() {
        return CALLERS.walk(frames -> frames.map(StackWalker.StackFrame::getDeclaringClass)
                .dropWhile(Storage.class::isAssignableFrom).limit(1)
                .anyMatch(AppliedKeyspace.class::equals));
    }
}
