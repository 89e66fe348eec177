package org.bellwether.server.rules;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// A log, and what each of its entries did when it was recorded.
///
/// @param commit of the program that made it
record Recording(String commit, List<Entry> entries) {
    /// @param source  the script, and the line from which the entry was made
    /// @param payload as in the log of a node
    /// @param effects see [ObservedMachine#apply]
    @SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
    record Entry(String source, byte[] payload, String effects) {}

    /// Writes one field of all entries after the other, which compresses best.
    void write(Path file) throws IOException {
        try (var out = new DataOutputStream(
                new BufferedOutputStream(new GZIPOutputStream(Files.newOutputStream(file))))) {
            out.writeUTF(commit);
            out.writeInt(entries.size());
            for (var entry : entries)
                out.writeUTF(entry.source);
            for (var entry : entries)
                out.writeUTF(entry.effects);
            for (var entry : entries) {
                out.writeInt(entry.payload.length);
                out.write(entry.payload);
            }
        }
    }

    /// @param name of a file in `resources/rules`, without `.gz`
    static Recording read(String name) throws IOException {
        var file = Recording.class.getResourceAsStream("/rules/" + name + ".gz");
        if (file == null) throw new IOException("there is no recording of " + name);
        try (var in = new DataInputStream(new BufferedInputStream(new GZIPInputStream(file)))) {
            var commit = in.readUTF();
            int count = in.readInt();
            var sources = readTexts(in, count);
            var effects = readTexts(in, count);
            var entries = new ArrayList<Entry>(count);
            for (int i = 0; i < count; i++) {
                var payload = new byte[in.readInt()];
                in.readFully(payload);
                entries.add(new Entry(sources.get(i), payload, effects.get(i)));
            }
            return new Recording(commit, entries);
        }
    }

    private static List<String> readTexts(DataInputStream in, int count) throws IOException {
        var texts = new ArrayList<String>(count);
        for (int i = 0; i < count; i++)
            texts.add(in.readUTF());
        return texts;
    }
}
