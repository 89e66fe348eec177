package org.bellwether.machine.views;

import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// The keys in a view of the tables, for a read that takes too long for the event loop.
public final class ViewKeyspace implements Keyspace {
    private final View view;
    private final Catalog catalog;

    /// This reads from the view, and may block.
    public ViewKeyspace(View view) {
        this.view = view;
        this.catalog = Catalog.read(view.metadata().version(), view::get);
    }

    @Override
    public @Nullable Versioned row(Bytes rowKey) {
        return view.get(rowKey);
    }

    @Override
    public Catalog catalog() {
        return catalog;
    }

    @Override
    public int rulesVersion() {
        return view.metadata().version();
    }

    @Override
    public Stamp now() {
        return catalog.expiryClocks(view.metadata().stamp());
    }

    @Override
    public Revision revision() {
        return view.revision();
    }

    /// Includes expired keys, because a view has no index of them.
    @Override
    public long size(int database) {
        return catalog.keys(database, view.metadata().keys());
    }
}
