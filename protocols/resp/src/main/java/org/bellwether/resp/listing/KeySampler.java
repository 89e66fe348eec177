package org.bellwether.resp.listing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.bellwether.api.Bytes;
import org.bellwether.api.Read;
import org.jspecify.annotations.Nullable;

/// Draws random keys, each with about the same chance, from tables that can only list keys in order.
///
/// The keys form a tree of prefixes, which the sampler descends level by level. It *opens* a prefix by
/// listing the keys of its small branches, and seeking past the large ones, which form the next level.
/// If a level is too wide, it opens only some random prefixes, and their keys stand for those of the
/// others too. That is Knuth's estimate of the size of a tree (*Estimating the Efficiency of Backtrack
/// Programs*, 1975), with many paths at once. So a million keys with one prefix outweigh a few with
/// others.
final class KeySampler {
    static final int PAGES_MAX = 4_096;
    /// A branch that fills a page is large.
    private static final int PAGE_KEYS = 16;
    /// A level ends once it has used one in so many of the pages that are left.
    private static final int LEVEL_SHARE = 8;
    private static final int DRAWN_MAX = 64;
    private static final Comparator<Candidate> BY_RANK = Comparator
            .comparingDouble(Candidate::rank);

    private final Function<Read.Scan, List<Bytes>> pages;
    private final RandomGenerator random;
    /// The keys of the current level with the lowest ranks, the highest of them first.
    private final Queue<Candidate> ofLevel = new PriorityQueue<>(BY_RANK.reversed());
    private int pagesLeft = PAGES_MAX;

    /// @param rank a random number with an exponential distribution, divided by the number of keys for
    ///             which this one stands. The lowest ranks are a weighted sample
    private record Candidate(Bytes key, double rank) {}

    private KeySampler(Function<Read.Scan, List<Bytes>> pages, RandomGenerator random) {
        this.pages = pages;
        this.random = random;
    }

    /// Returns a few different keys. It reads at most [#PAGES_MAX] short pages, all of the same moment.
    ///
    /// @param prefixes of the keys; none starts with another
    static List<Bytes> draw(List<Bytes> prefixes, Function<Read.Scan, List<Bytes>> pages,
            RandomGenerator random) {
        return new KeySampler(pages, random).descend(new ArrayList<>(prefixes));
    }

    private List<Bytes> descend(List<Bytes> roots) {
        var candidates = new ArrayList<Candidate>();
        int count = DRAWN_MAX;
        double weight = 1;
        for (var level = roots; !level.isEmpty() && pagesLeft > 0;) {
            Collections.shuffle(level, random);
            var next = new ArrayList<Bytes>();
            int pagesEnd = pagesLeft - Math.ceilDiv(pagesLeft, LEVEL_SHARE);
            int opened = 0;
            while (opened < level.size() && pagesLeft > pagesEnd)
                open(level.get(opened++), next);
            // More keys than opened prefixes would be neighbours too often.
            if (opened < level.size()) count = Math.min(count, opened);
            weight *= (double) level.size() / opened;
            for (var each : ofLevel)
                candidates.add(new Candidate(each.key, each.rank / weight));
            ofLevel.clear();
            candidates.sort(BY_RANK);
            candidates.subList(Math.min(count, candidates.size()), candidates.size()).clear();
            level = next;
        }
        return candidates.stream().map(Candidate::key).toList();
    }

    /// @param large gets the prefixes of the large branches
    private void open(Bytes prefix, List<Bytes> large) {
        var page = read(prefix, null, PAGE_KEYS);
        int branchBytes = page.size() < PAGE_KEYS ? 0 : sharedPrefix(prefix, page).length() + 1;
        while (page.size() == PAGE_KEYS) {
            var branch = Bytes.wrap(Arrays.copyOf(page.getLast().array(), branchBytes));
            var before = page.stream().filter(key -> !key.startsWith(branch)).toList();
            if (before.isEmpty()) {
                large.add(branch);
                page = readBehind(prefix, branch, page.getLast(), PAGE_KEYS);
            } else {
                before.forEach(this::offer);
                page = read(prefix, before.getLast(), PAGE_KEYS);
            }
        }
        page.forEach(this::offer);
    }

    /// Returns the longest prefix of all keys that have this one.
    private Bytes sharedPrefix(Bytes prefix, List<Bytes> firstPage) {
        var last = firstPage.getLast();
        var shared = commonPrefix(firstPage.getFirst(), last);
        while (shared.length() > prefix.length()) {
            var behind = readBehind(prefix, shared, last, 1);
            if (behind.isEmpty()) break;
            shared = commonPrefix(shared, behind.getFirst());
        }
        return shared;
    }

    private static Bytes commonPrefix(Bytes one, Bytes other) {
        return Bytes.wrap(Arrays.copyOf(one.array(), Arrays.mismatch(one.array(), other.array())));
    }

    /// Reads the keys behind those of a branch.
    ///
    /// @param known a key of the branch. A scan cannot begin after a text that is longer than keys may be
    private List<Bytes> readBehind(Bytes prefix, Bytes branch, Bytes known, int count) {
        var page = List.of(known);
        while (!page.isEmpty() && page.getFirst().startsWith(branch)) {
            var highest = Arrays.copyOf(branch.array(), page.getFirst().length());
            Arrays.fill(highest, branch.length(), highest.length, (byte) 0xff);
            page = read(prefix, Bytes.wrap(highest), count);
        }
        return page;
    }

    private List<Bytes> read(Bytes prefix, @Nullable Bytes after, int count) {
        if (pagesLeft == 0) return List.of();
        pagesLeft--;
        return pages.apply(new Read.Scan(prefix, after, count));
    }

    private void offer(Bytes key) {
        ofLevel.add(new Candidate(key, random.nextExponential()));
        if (ofLevel.size() > DRAWN_MAX) ofLevel.remove();
    }
}
