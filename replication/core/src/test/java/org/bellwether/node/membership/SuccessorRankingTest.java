package org.bellwether.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.bellwether.api.NodeId;
import org.bellwether.api.Placement.Duty;
import org.bellwether.node.membership.SuccessorRanking.Contact;
import org.bellwether.node.membership.SuccessorRanking.Demand;
import org.bellwether.node.membership.SuccessorRanking.Fitness;
import org.bellwether.node.membership.SuccessorRanking.Prospect;
import org.bellwether.node.membership.SuccessorRanking.Soundness;
import org.junit.jupiter.api.Test;

/// Properties of the ranking, for random sets of voters.
class SuccessorRankingTest {
    private static final int SEEDS = 2_000;

    /// The gravest comes first.
    private enum Flaw {
        CLOSED, OVERDUE, CORRUPT, DOUBTFUL, LAGGING, BEHIND, TROUBLED, THROTTLED, STANDBY, UNPROVEN, NOT_PREFERRED, SHORTER_LOG
    }

    private static Prospect voter(int number, Set<Flaw> flaws, boolean hasReported) {
        var contact = Contact.RECENT;
        if (flaws.contains(Flaw.OVERDUE)) contact = Contact.OVERDUE;
        if (flaws.contains(Flaw.CLOSED)) contact = Contact.CLOSED;
        var tables = Soundness.SOUND;
        if (flaws.contains(Flaw.LAGGING)) tables = Soundness.LAGGING;
        if (flaws.contains(Flaw.DOUBTFUL)) tables = Soundness.DOUBTFUL;
        if (flaws.contains(Flaw.CORRUPT)) tables = Soundness.CORRUPT;
        var fitness = flaws.contains(Flaw.UNPROVEN) ? Fitness.UNPROVEN : Fitness.WELL;
        if (flaws.contains(Flaw.TROUBLED)) fitness = Fitness.TROUBLED;
        var duty = flaws.contains(Flaw.NOT_PREFERRED) ? Duty.REGULAR : Duty.PREFERRED_LEADER;
        if (flaws.contains(Flaw.STANDBY)) duty = Duty.STANDBY;
        return new Prospect(new NodeId(new UUID(1, number)), contact, tables,
                flaws.contains(Flaw.BEHIND), fitness, flaws.contains(Flaw.THROTTLED), hasReported,
                hasReported,
                duty, flaws.contains(Flaw.SHORTER_LOG) ? 6 : 7);
    }

    private static void forRandomVoters(Consumer<List<Prospect>> property) {
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed);
            var voters = new ArrayList<Prospect>();
            for (int number = random.nextInt(7); number > 0; number--) {
                var flaws = EnumSet.allOf(Flaw.class);
                flaws.removeIf(_ -> random.nextInt(6) > 0);
                voters.add(voter(number, flaws, random.nextInt(6) > 0));
            }
            Collections.shuffle(voters, random);
            property.accept(voters);
        }
    }

    @Test
    void oneFlawOutweighsAllLesserOnesTogether() {
        for (var flaw : Flaw.values()) {
            var lesser = EnumSet.allOf(Flaw.class);
            lesser.removeIf(other -> other.compareTo(flaw) <= 0);
            var worse = voter(1, Set.of(flaw), true);
            var better = voter(2, lesser, false);
            assertEquals(List.of(better.id(), worse.id()),
                    SuccessorRanking.order(List.of(worse, better)), flaw::name);
        }
    }

    @Test
    void orderHasEachVoterOnce_whateverTheOrderOfTheInput() {
        forRandomVoters(voters -> {
            var order = SuccessorRanking.order(voters);
            var byId = voters.stream().sorted(Comparator.comparing(Prospect::id)).toList();
            assertEquals(byId.stream().map(Prospect::id).toList(),
                    order.stream().sorted().toList());
            assertEquals(order, SuccessorRanking.order(byId), voters::toString);
        });
    }

    @Test
    void lossOfAVoterDoesNotReorderTheOthers() {
        forRandomVoters(voters -> {
            if (voters.isEmpty()) return;
            var expected = new ArrayList<>(SuccessorRanking.order(voters));
            expected.remove(voters.removeLast().id());
            assertEquals(expected, SuccessorRanking.order(voters));
        });
    }

    @Test
    void bestIsTheFirstInTheOrderThatMeetsTheDemand() {
        forRandomVoters(voters -> {
            for (var demand : Demand.values()) {
                var able = voters.stream().filter(demand::isMetBy).map(Prospect::id).toList();
                assertEquals(SuccessorRanking.order(voters).stream().filter(able::contains)
                        .findFirst().orElse(null), SuccessorRanking.best(voters, demand));
            }
        });
    }

    @Test
    void noDemandIsMetByASilentOrCorruptVoter() {
        forRandomVoters(voters -> {
            for (var voter : voters) {
                if (voter.contact() == Contact.RECENT && voter.tables() != Soundness.CORRUPT)
                    continue;
                for (var demand : Demand.values())
                    assertNotEquals(voter.id(), SuccessorRanking.best(voters, demand));
            }
        });
    }

    @Test
    void eachDemandToleratesOnlyItsOwnFlaws() {
        for (var demand : Demand.values()) {
            var tolerated = EnumSet.of(Flaw.NOT_PREFERRED, Flaw.SHORTER_LOG);
            tolerated.addAll(switch (demand) {
                case PLAUSIBLE_TABLES -> Set.of(Flaw.DOUBTFUL, Flaw.BEHIND, Flaw.TROUBLED,
                        Flaw.THROTTLED, Flaw.STANDBY, Flaw.UNPROVEN);
                case SOUND_TABLES, HEADROOM -> EnumSet.range(Flaw.BEHIND, Flaw.UNPROVEN);
                case FIT -> Set.of(Flaw.THROTTLED, Flaw.UNPROVEN);
                case PROVEN -> Set.of(Flaw.THROTTLED);
                case UNTHROTTLED -> Set.of(Flaw.UNPROVEN);
            });
            for (var flaw : Flaw.values()) {
                assertEquals(tolerated.contains(flaw), demand.isMetBy(voter(1, Set.of(flaw), true)),
                        demand + " with " + flaw);
            }
        }
    }

    @Test
    void onlyALeaderWithoutUsableTablesDoesNotWaitForAReport() {
        var unreported = voter(1, Set.of(), false);
        assertFalse(Demand.FIT.isMetBy(unreported));
        assertFalse(Demand.HEADROOM.isMetBy(unreported));
        assertTrue(Demand.SOUND_TABLES.isMetBy(unreported));
    }
}
