package org.bellwether.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/// Loads the program once more, with a change in one source file. So a planted bug needs no hook in
/// the product.
final class PatchedProgram extends ClassLoader {

    private final Path patchedClasses;

    /// @param directory receives the changed file and its classes
    PatchedProgram(PatchedBug bug, Path directory) throws IOException {
        super(PatchedProgram.class.getClassLoader());
        this.patchedClasses = directory;
        var source = Files.readString(bug.file());
        assertEquals(2, source.split(Pattern.quote(bug.right()), -1).length,
                bug.file() + " must contain this exactly once: " + bug.right());
        var patched = Files.writeString(directory.resolve(bug.file().getFileName()),
                source.replace(bug.right(), bug.wrong()));
        assertEquals(0,
                ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp",
                        System.getProperty("java.class.path"), "-d", directory.toString(),
                        patched.toString()));
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
            throws ClassNotFoundException {
        if (!name.startsWith("org.bellwether.")) return super.loadClass(name, resolve);
        var loaded = findLoadedClass(name);
        if (loaded != null) return loaded;
        var file = name.replace('.', '/') + ".class";
        var patched = patchedClasses.resolve(file);
        try (var in = Files.exists(patched)
                ? Files.newInputStream(patched)
                : getResourceAsStream(file)) {
            if (in == null) throw new ClassNotFoundException(name);
            var bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }
}
