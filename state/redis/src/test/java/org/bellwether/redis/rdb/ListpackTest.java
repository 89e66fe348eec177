package org.bellwether.redis.rdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListpackTest {
    @ParameterizedTest
    @CsvSource({"125, 7f, 7f", "126, 0180, 0180", "16377, 7ffe, 7ffe", "16378, 00ffff, 7fff",
            "16379, 018080, 018080", "2097145, 7ffffe, 7ffffe", "2097146, 00ffffff, 7fffff",
            "2097147, 01808080, 01808080"})
    void bothFormsOfABackLengthAreWrittenAndRead(int length, String usual, String shorter) {
        assertEquals(!usual.equals(shorter), Listpack.isAmbiguous(new byte[length]));
        for (boolean isShort : new boolean[]{false, true}) {
            var pack = new Listpack(isShort);
            pack.add(new byte[length]);
            pack.add(7);
            var packed = pack.toArray();
            var end = (isShort ? shorter : usual) + "0701ff";
            assertEquals(end, HexFormat.of().formatHex(packed, packed.length - end.length() / 2,
                    packed.length));
            var lengths = new ArrayList<Integer>();
            Listpack.read(packed, true, item -> lengths.add(item.length));
            assertEquals(List.of(length, 1), lengths);

            packed[packed.length - 4] ^= 1;
            assertThrows(RdbFormatException.class,
                    () -> Listpack.read(packed, true, item -> lengths.add(item.length)));
        }
    }
}
