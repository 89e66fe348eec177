package org.bellwether.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Read;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.redis.Calls;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scans among the rows of blocks and of other spaces.
class KeyViewTest {
    private static final String PREFIX = HexFormat.of().formatHex(RowKeys.PREFIX.array());
    /// In their order. Some look like the catalog, a block, or a key of space 1.
    private static final List<Bytes> KEYS = Stream.of("61", "ff", "ffff42579c1ee704ff", PREFIX,
            PREFIX + "620000000000000001", PREFIX + "63", PREFIX + "6b0000000161", PREFIX + "ff",
            "ffff42579c1ee706", "ffffff").map(KeyViewTest::hex).toList();
    private static final Bytes LIST = Bytes.utf8("list");

    private final LeadingMachine leader = new LeadingMachine();
    private final MemoryStorage tables = leader.tables;
    private final Machine machine = leader.machine;

    private static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits));
    }

    private void apply(int database, Command.Plain command) {
        leader.write(new Command.InDatabase(database, command)).orThrow();
    }

    @BeforeEach
    void fill() {
        for (int database = 0; database < 3; database++) {
            for (var key : KEYS)
                apply(database, new Command.Put(key, key));
            apply(database, new Command.DefinedCall(Calls.of("RPUSH",
                    ("list" + " element".repeat(1_000)).split(" "))));
        }
    }

    private KeyView view() {
        return new KeyView(tables.view(), machine.catalog());
    }

    private static List<Bytes> inPages(int size, Function<@Nullable Bytes, List<Bytes>> pageAfter) {
        var all = new ArrayList<Bytes>();
        while (true) {
            var page = pageAfter.apply(all.isEmpty() ? null : all.getLast());
            all.addAll(page);
            if (page.size() < size) return all;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 100})
    void everyPrefixGivesItsKeysInOrder(int size) {
        try (var view = view()) {
            for (var digits : List.of("", "ff", "ffff42579c1ee7", PREFIX, PREFIX + "6b", "6c")) {
                var prefix = hex(digits);
                assertEquals(KEYS.stream().filter(key -> key.startsWith(prefix)).toList(),
                        inPages(size,
                                after -> view.page(new Read.Scan(prefix, after, size)).keys()));
                var ofAllTypes = Stream.concat(KEYS.stream(), Stream.of(LIST))
                        .filter(key -> key.startsWith(prefix)).sorted().toList();
                for (int database : List.of(0, 1)) {
                    assertEquals(ofAllTypes, inPages(size, after -> view
                            .page(new Read.ScanDatabase(database,
                                    new Read.Scan(prefix, after, size)))
                            .keys()));
                }
            }
            assertEquals(3L * (KEYS.size() + 1), view.keys());
        }
    }

    /// ardb#406: `KEYS` read all elements of a deleted list.
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aDeletedListAddsNoRowsToAScan(int database) {
        int before = rowsReadForAllKeys(database);
        long rows = tables.metadata().keys();
        apply(database, new Command.DefinedCall(Calls.of("RPUSH",
                ("huge" + (" " + "e".repeat(1_000)).repeat(500)).split(" "))));
        apply(database, new Command.Delete(Bytes.utf8("huge")));
        assertTrue(tables.metadata().keys() > rows + 400, "its blocks are still stored");
        assertEquals(before, rowsReadForAllKeys(database));
        assertTrue(before < 2 * KEYS.size(), before + " rows");
    }

    private int rowsReadForAllKeys(int database) {
        var rows = new CountingView(tables.view(), new ArrayList<>());
        try (var view = new KeyView(rows, machine.catalog())) {
            var page = view.page(new Read.ScanDatabase(database, new Read.Scan(null, 100)));
            assertEquals(KEYS.size() + 1, page.keys().size());
        }
        return rows.visited.size();
    }

    private record CountingView(View real, List<Bytes> visited) implements View {
        @Override
        public CommitMetadata metadata() {
            return real.metadata();
        }

        @Override
        public @Nullable Bytes scan(Bytes from, Visitor visitor) {
            return real.scan(from, (key, row) -> visited.add(key) && visitor.visit(key, row));
        }

        @Override
        public void scanBack(KeyRange range, Visitor visitor) {
            real.scanBack(range, visitor);
        }

        @Override
        public void close() {
            real.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 100})
    void flushedRowsAreFound_andNoOthers(int size) {
        var expected = new ArrayList<Bytes>();
        for (int database : List.of(0, 2)) {
            Stream.concat(KEYS.stream(), Stream.of(LIST)).sorted()
                    .forEach(key -> expected.add(RowKeys.ofKey(database, key)));
            apply(database, new Command.DefinedCall(Calls.of("FLUSHDB")));
            apply(database, new Command.Put(LIST, LIST));
        }
        try (var view = view()) {
            assertEquals(expected, inPages(size, after -> view.flushedRows(after, size)));
        }
    }
}
