package org.bellwether.node.log;

/// Work on the log's files, outside the loop.
@FunctionalInterface
interface DiskTask {
    void run() throws Exception;
}
