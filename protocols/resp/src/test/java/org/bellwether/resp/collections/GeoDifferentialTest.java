package org.bellwether.resp.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.bellwether.resp.NeedsRedis;
import org.bellwether.resp.collections.DocumentedCommand.Parameter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsRedis
class GeoDifferentialTest extends CollectionDifferential {
    private static final List<String> MEMBERS = List.of("a", "b", "c", "d", "e");

    @Override
    boolean includes(DocumentedCommand command) {
        return command.group().equals("geo");
    }

    @Override
    List<String> setUp() {
        var add = new StringBuilder("GEOADD k1");
        for (var member : MEMBERS)
            add.append(" " + degrees(13, 180) + " " + degrees(52, 85.05112878) + " " + member);
        return List.of(add.toString(), "ZADD k2 1 a 3673983950397063.5 b -5 c inf d 1e19 e");
    }

    @Override
    String value(String command, Parameter parameter) {
        return switch (parameter.name()) {
            case "longitude" -> degrees(13, 180);
            case "latitude" -> degrees(52, 85.05112878);
            case "radius", "width", "height" -> oneOf(
                    List.of("0", "0.5", "40", "100", "300", "5000", "90000", "1e8", "inf"));
            case "member", "member1", "member2" -> oneOf(MEMBERS);
            case "count" -> Integer.toString(random.nextInt(5));
            default -> super.value(command, parameter);
        };
    }

    /// Returns an angle that is mostly near the given one. Few are equal, because Redis leaves the order of ties open.
    private String degrees(double usual, double max) {
        return Double.toString(switch (random.nextInt(12)) {
            case 0 -> random.nextBoolean() ? max : -max;
            case 1, 2 -> random.nextDouble(-1.1 * max, 1.1 * max);
            default -> usual + random.nextDouble(-1, 1);
        });
    }

    @Test
    void storedDistancesAreThoseOfRedisUpToRounding() throws IOException {
        reset(2);
        assertSame("GEOADD g 13.4 52.5 a 2.35 48.86 b".split(" ", -1));
        assertSame("GEOSEARCHSTORE d g FROMLONLAT 9 50 BYBOX 999 999 km STOREDIST".split(" ", -1));
        for (var request : List.of("ZSCORE d a", "ZSCORE d b")) {
            assertEquals(Double.parseDouble((String) theirs.say(request)),
                    Double.parseDouble((String) ours.say(request)), 1e-9);
        }
    }

    @Test
    @Tag("long")
    void searchesAllOverTheMapReturnThePlacesInTheOrderOfRedis() throws IOException {
        reset(2);
        random = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++)
            assertSame(("GEOADD g " + anywhere() + " p" + i).split(" ", -1));
        for (int i = 0; i < 2_000; i++) {
            var area = random.nextBoolean()
                    ? " BYRADIUS " + kilometers()
                    : " BYBOX " + kilometers() + " " + kilometers();
            var options = oneOf(
                    List.of("", " DESC WITHDIST", " COUNT 5 WITHCOORD", " COUNT 9 ANY"));
            assertSame(("GEOSEARCH g FROMLONLAT " + anywhere() + area + " km" + options)
                    .split(" ", -1));
        }
    }

    private String anywhere() {
        return random.nextDouble(-180, 180) + " " + random.nextDouble(-85, 85);
    }

    private double kilometers() {
        return Math.pow(10, random.nextDouble(2, 4.4));
    }
}
