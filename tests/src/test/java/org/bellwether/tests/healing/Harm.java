package org.bellwether.tests.healing;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import org.bellwether.disk.Directories;

/// A kind of corruption to a file. It keeps its inode, so a node that has it open sees the change.
enum Harm {
    FLIP, SHORTEN, DELETE;

    void applyTo(Path file, Random random) throws IOException {
        double share = random.nextDouble();
        int bit = 1 << random.nextInt(Byte.SIZE);
        if (this == DELETE) {
            Directories.delete(file);
            return;
        }
        var bytes = Files.readAllBytes(file);
        if (bytes.length == 0) return;
        int at = placeIn(bytes, share);
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (this == SHORTEN)
                channel.truncate(at);
            else
                channel.write(ByteBuffer.wrap(new byte[]{(byte) (bytes[at] ^ bit)}), at);
        }
    }

    /// Avoids the zeros of unused space, where corruption would prove nothing.
    private static int placeIn(byte[] bytes, double share) {
        int used = bytes.length;
        while (used > 1 && bytes[used - 1] == 0)
            used--;
        int at = (int) (share * used);
        while (at < used - 1 && bytes[at] == 0)
            at++;
        return at;
    }
}
