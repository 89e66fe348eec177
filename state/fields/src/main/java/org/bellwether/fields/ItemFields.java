package org.bellwether.fields;

import org.bellwether.api.Bytes;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Item;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Revision;
import org.bellwether.api.Traits;
import org.bellwether.api.Versioned;
import org.bellwether.api.Watch;
import org.bellwether.api.WatchEvent;
import org.jspecify.annotations.Nullable;

/// Encodes ranges, items and changes, for messages and for the history; see `docs/formats.md`.
public final class ItemFields {
    private ItemFields() {}

    public static FieldWriter write(FieldWriter out, KeyRange range) {
        var to = range.to();
        out.bytes(range.from()).bool(to != null);
        return to == null ? out : out.bytes(to);
    }

    public static KeyRange readRange(FieldReader in) {
        return new KeyRange(in.bytes(), in.bool() ? in.bytes() : null);
    }

    public static FieldWriter write(FieldWriter out, Watch watch) {
        var since = watch.since();
        out.bytes(watch.key());
        if (since != null) out.i64(~since.number());
        return out.i64(watch.modified().number());
    }

    public static Watch readWatch(FieldReader in) {
        var key = in.bytes();
        long first = in.i64();
        return first < 0
                ? new Watch(key, in.revision(), new Revision(~first))
                : new Watch(key, new Revision(first));
    }

    public static FieldWriter write(FieldWriter out, Traits traits) {
        boolean hasAny = !traits.equals(Traits.NONE);
        out.bool(hasAny);
        return hasAny
                ? out.i64(traits.lease()).text(traits.contentType()).text(traits.contentEncoding())
                : out;
    }

    public static Traits readTraits(FieldReader in) {
        return in.bool() ? new Traits(in.i64(), in.text(), in.text()) : Traits.NONE;
    }

    public static FieldWriter write(FieldWriter out, Versioned value) {
        return out.i64(value.created().number()).i64(value.modified().number())
                .i64(value.version()).i64(value.expires()).bytes(value.value());
    }

    public static Versioned readVersioned(FieldReader in) {
        var created = in.revision();
        var modified = in.revision();
        long version = in.i64();
        long expires = in.natural();
        return new Versioned(in.bytes(), created, modified, version, expires);
    }

    static void write(FieldWriter out, Item item) {
        writeWithoutKey(out.bytes(item.key()), item);
    }

    static Item readItem(FieldReader in) {
        return readItem(in, in.bytes());
    }

    private static void writeWithoutKey(FieldWriter out, Item item) {
        write(write(out, item.value()), item.traits()).text(item.isString() ? "" : item.type())
                .i32(item.bytes());
    }

    private static Item readItem(FieldReader in, Bytes key) {
        var value = readVersioned(in);
        var traits = readTraits(in);
        var type = in.text();
        return new Item(key, value, traits, type.isEmpty() ? Item.STRING : type, in.i32());
    }

    public static FieldWriter write(FieldWriter out, HistoryPosition position) {
        return out.i64(position.revision().number()).i32(position.index());
    }

    public static HistoryPosition readPosition(FieldReader in) {
        return new HistoryPosition(in.revision(), in.i32());
    }

    public static void write(FieldWriter out, WatchEvent event) {
        write(out, event.position()).text(event.cause()).bytes(event.key());
        writeOptional(out, event.before());
        writeOptional(out, event.after());
    }

    private static void writeOptional(FieldWriter out, @Nullable Item item) {
        out.bool(item != null);
        if (item != null) writeWithoutKey(out, item);
    }

    public static WatchEvent readEvent(FieldReader in) {
        var position = readPosition(in);
        var cause = in.text();
        var key = in.bytes();
        return new WatchEvent(position, cause, key, in.bool() ? readItem(in, key) : null,
                in.bool() ? readItem(in, key) : null);
    }
}
