package org.bellwether.server.rules;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.machine.MutationPayload;
import org.bellwether.machine.history.KeySelector;
import org.bellwether.machine.history.RouteKind;
import org.bellwether.machine.mutation.JournalReader;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.mutation.PieceReader;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.machine.rows.ValueType;

/// Names the kinds of entries, mutations and rows: those that the program has, and those in a log.
final class RecordedForms {
    private final Set<String> seen = new TreeSet<>();
    private final List<byte[]> pieces = new ArrayList<>();

    /// Returns the forms that the program has, and that were in none of the added entries.
    Set<String> missing() throws IllegalAccessException {
        var all = new TreeSet<String>();
        addKinds(Mutation.class, all);
        Stream.of(RouteKind.values(), KeySelector.Match.values(), ValueType.values())
                .flatMap(Stream::of).forEach(constant -> all.add(kind(constant)));
        for (var field : MutationPayload.class.getFields())
            if (field.get(null) instanceof Integer code && code < 0) all.add("entry " + code);
        for (var field : RowKeys.class.getDeclaredFields()) {
            field.setAccessible(true);
            if (field.get(null) instanceof Byte code) all.add(rowKind(code));
            if (field.get(null) instanceof Bytes key) addRow(key, all);
        }
        all.removeAll(seen);
        return all;
    }

    /// Adds the next entry of a log, and the keys of the rows after it.
    void add(byte[] payload, List<Bytes> rowKeys) {
        rowKeys.forEach(key -> addRow(key, seen));
        if (!MutationPayload.isOne(payload)) return;
        seen.add("entry " + ByteBuffer.wrap(payload).getInt());
        switch (MutationPayload.decode(payload)) {
            case MutationPayload.Whole whole -> addAll(new PieceReader(payload, whole.start()));
            case MutationPayload.Piece piece -> pieces.add(piece.content().array());
            case MutationPayload.LastPiece last -> {
                addAll(new PieceReader(pieces.iterator(), last.length()));
                pieces.clear();
            }
        }
    }

    private void addAll(PieceReader bytes) {
        for (var mutations = new JournalReader(bytes); mutations.remaining() > 0;) {
            var mutation = mutations.next();
            seen.add(kind(mutation));
            if (mutation instanceof Mutation.OfCollection it) seen.add(kind(it.type()));
            if (mutation instanceof Mutation.BeginHistory(var keys, var route))
                seen.addAll(List.of(kind(keys.match()), kind(route)));
        }
    }

    private static void addRow(Bytes key, Set<String> kinds) {
        int at = RowKeys.PREFIX.length();
        if (key.length() > at && key.startsWith(RowKeys.PREFIX))
            kinds.add(rowKind(key.array()[at]));
    }

    private static String rowKind(byte code) {
        return "row " + (char) code;
    }

    /// Adds the name of a type, or those of its implementations if it is sealed.
    static void addKinds(Class<?> type, Set<String> kinds) {
        // An adapter has the encoding of the type that replaces it.
        if (type.isAnnotationPresent(Deprecated.class)) return;
        if (!type.isSealed()) {
            kinds.add(type.getName());
            return;
        }
        for (var subtype : type.getPermittedSubclasses())
            addKinds(subtype, kinds);
    }

    static String kind(Object part) {
        return part.getClass().getName() + (part instanceof Enum<?> it ? "." + it.name() : "");
    }
}
