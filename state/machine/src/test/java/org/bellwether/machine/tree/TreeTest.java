package org.bellwether.machine.tree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares trees with the JDK's collections. Small blocks give them several levels.
class TreeTest {
    private static final int BLOCK_BYTES = 160;

    private final Map<Long, Block> blocks = new HashMap<>();
    private long nextId = 1;

    private final BlockStore store = new BlockStore() {
        @Override
        public Block read(long id) {
            return requireNonNull(blocks.get(id));
        }

        @Override
        public Block peek(long id) {
            return read(id);
        }

        @Override
        public long add(Block block) {
            blocks.put(nextId, block);
            return nextId++;
        }

        @Override
        public void write(long id, Block block) {
            assertNotNull(blocks.put(id, block));
        }

        @Override
        public void remove(long id) {
            assertNotNull(blocks.remove(id));
        }

        @Override
        public void discard(long id) {
            var block = read(id);
            for (int i = 0; !block.isLeaf() && i < block.count(); i++)
                discard(block.childId(i));
            remove(id);
        }
    };

    private Tree tree(Block root) {
        return new Tree(root, store, new Work(Long.MAX_VALUE), BLOCK_BYTES);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static @Nullable String text(byte @Nullable [] bytes) {
        return bytes == null ? null : new String(bytes, UTF_8);
    }

    /// Some words are longer than a block, and many begin alike.
    private static String word(Random random) {
        int number = random.nextInt(600);
        return "x".repeat(number % 50 == 0 ? 300 : number % 7) + number;
    }

    private static List<String> all(Tree tree, Function<TreeCursor, byte[]> part) {
        var all = new ArrayList<String>();
        for (var cursor = tree.at(0); cursor.isValid(); cursor.next())
            all.add(new String(part.apply(cursor), UTF_8));
        return all;
    }

    private int blocksBelow(Block block) {
        int count = 0;
        for (int i = 0; !block.isLeaf() && i < block.count(); i++)
            count += 1 + blocksBelow(store.read(block.childId(i)));
        return count;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void withKeysItBehavesLikeASortedMap(int seed) {
        var random = new Random(seed);
        var model = new TreeMap<String, String>();
        var tree = tree(Block.EMPTY);
        for (int i = 0; i < 8_000; i++) {
            var key = word(random);
            boolean grows = i / 2_000 % 2 == 0;
            if (random.nextInt(500) == 0) {
                var to = key + "9";
                tree.removeRange(tree.rank(bytes(key)), tree.rank(bytes(to)));
                model.subMap(key, to).clear();
            } else if (random.nextInt(10) < (grows ? 8 : 1)) {
                var value = word(random);
                assertEquals(model.put(key, value), text(tree.put(bytes(key), bytes(value))));
            } else {
                assertEquals(model.remove(key), text(tree.remove(bytes(key))));
            }
            assertEquals(model.headMap(key).size(), tree.rank(bytes(key)));
            if (i % 100 != 0) continue;
            tree = tree(tree.root());
            assertEquals(List.copyOf(model.keySet()), all(tree, TreeCursor::key));
            assertEquals(List.copyOf(model.values()), all(tree, TreeCursor::value));
            assertEquals(blocks.size(), blocksBelow(tree.root()), "no block is lost");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void withoutKeysItBehavesLikeAList(int seed) {
        var random = new Random(seed);
        var model = new ArrayList<>(Stream.generate(() -> word(random)).limit(1_000).toList());
        var tree = tree(Block.EMPTY);
        tree.load(model.stream().map(each -> new Element(Element.NONE, bytes(each))).toList());
        for (int i = 0; i < 5_000; i++) {
            int at = List.of(0, model.size(), random.nextInt(model.size() + 1))
                    .get(random.nextInt(3));
            var value = word(random);
            int choice = random.nextInt(200);
            if (choice < 120 || at == model.size()) {
                tree.insert(at, bytes(value));
                model.add(at, value);
            } else if (choice < 140) {
                tree.set(at, bytes(value));
                model.set(at, value);
            } else {
                int to = choice == 199 ? random.nextInt(at, model.size() + 1) : at + 1;
                tree.removeRange(at, to);
                model.subList(at, to).clear();
            }
            if (i % 100 != 0) continue;
            assertEquals(model, all(tree, TreeCursor::value));
            assertEquals(blocks.size(), blocksBelow(tree.root()), "no block is lost");
        }
    }

    @Test
    void aCopyStaysAsItIsWhenTheOriginalChanges() {
        var words = IntStream.range(1_000, 2_000).mapToObj(Integer::toString).toList();
        var tree = tree(Block.EMPTY);
        tree.load(words.stream().map(each -> new Element(bytes(each), bytes(each))).toList());
        var copy = tree(tree.copy());
        tree.put(bytes("1500"), bytes("else"));
        tree.removeRange(0, 1_000);
        assertEquals(words, all(copy, TreeCursor::key));
        assertEquals("1500", text(copy.get(bytes("1500"))));
        assertEquals(blocks.size(), blocksBelow(copy.root()));
    }

    @Test
    void aCommandChangesItsOwnLeafInPlace_andGetsTheBytesOfSeparateCommands() {
        var random = new Random(1);
        var work = new Work(Long.MAX_VALUE);
        var together = new Tree(Block.EMPTY, store, work, Tree.BLOCK_BYTES_MAX);
        var stored = Block.EMPTY.array();
        Set<byte[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = 0; i < 2_000; i++) {
            var alone = new Tree(new Block(stored), store, work, Tree.BLOCK_BYTES_MAX);
            var key = bytes("k" + random.nextInt(80));
            var value = bytes("v".repeat(random.nextInt(12)));
            for (var tree : List.of(together, alone)) {
                if (i % 3 == 0)
                    tree.remove(key);
                else
                    tree.put(key, value);
            }
            stored = alone.root().array();
            assertArrayEquals(stored, together.root().array());
            arrays.add(together.root().array());
        }
        assertTrue(arrays.size() < 300, arrays.size() + " copies");
    }

    @Test
    void aQueueFillsItsBlocks() {
        var tree = tree(Block.EMPTY);
        for (int i = 0; i < 1_000; i++)
            tree.insert(tree.size(), new byte[10]);
        assertEquals(100, blocks.values().stream().filter(Block::isLeaf).count());
    }
}
