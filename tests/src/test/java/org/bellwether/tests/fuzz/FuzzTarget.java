package org.bellwether.tests.fuzz;

import java.util.List;

/// A decoder, and what the [Fuzzer] must know about its format. Called by one thread.
public interface FuzzTarget {
    /// Returns valid inputs, from which all others are made.
    List<byte[]> examples() throws Exception;

    /// Returns words of a text format, which are inserted into inputs. Each character is one byte.
    default List<String> words() {
        return List.of();
    }

    /// Makes the checksums match a changed input, so that it reaches the code behind them.
    default void repair(byte[] input) {}

    /// Decodes an input, and leaves it unchanged. Every exception counts as a bug.
    ///
    /// @return false if the decoder reports its documented error
    boolean accepts(byte[] input) throws Exception;

    /// Returns how many bytes [#accepts] may allocate in total. A declared length must not count.
    default long allocatedBytesMax(int inputBytes) {
        return 64 * 1024 + 200L * inputBytes;
    }
}
