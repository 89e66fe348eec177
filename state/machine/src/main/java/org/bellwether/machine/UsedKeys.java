package org.bellwether.machine;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyStatistics;
import org.bellwether.api.Read;
import org.bellwether.api.StoreRequest;
import org.bellwether.request.RequestDescription;

/// Reports the keys of requests to their observers. Without observers it costs nothing.
public final class UsedKeys {
    private final List<KeyStatistics.Observer> observers = new ArrayList<>();

    public void add(KeyStatistics.Observer observer) {
        if (!observers.contains(observer)) observers.add(observer);
    }

    public void remove(KeyStatistics.Observer observer) {
        observers.remove(observer);
    }

    public void note(StoreRequest request) {
        if (observers.isEmpty()) return;
        if (request instanceof Read.Get(var key)) {
            note(0, key);
            return;
        }
        for (var part : RequestDescription.of(request).parts()) {
            for (var key : part.request().keys())
                note(part.database(), key);
        }
    }

    private void note(int database, Bytes key) {
        for (int i = 0; i < observers.size(); i++)
            observers.get(i).used(database, key);
    }
}
