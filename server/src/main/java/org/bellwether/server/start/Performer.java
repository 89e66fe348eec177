package org.bellwether.server.start;

import org.bellwether.api.Command;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.AddressChange;
import org.bellwether.server.directory.NodeDirectory;
import org.bellwether.server.transport.Claim;
import org.jspecify.annotations.Nullable;

/// The steps that differ between `bell serve` and a node in an application. Called on the starting
/// thread.
///
/// @param <T> the running node
public interface Performer<T> {
    /// Returns the configuration for the node in the directory.
    ServerConfig configOfMember() throws StartException;

    /// Returns the configuration for a node that is created, which has both addresses. Called once.
    ///
    /// @param hadNode whether the directory has held one, whose addresses are the default
    ServerConfig configOfNewNode(boolean hadNode) throws StartException;

    NodeCalls calls(Proof proof);

    /// Compares the contacts with the old and the new addresses.
    default Directory.Listing listingOf(AddressChange change) {
        return Directory.Listing.NOBODY;
    }

    /// See [StartStep.Prepare]. It may put a node into the directory.
    default void prepare(boolean mayImport, @Nullable Claim claim) throws StartException {}

    /// Called whenever the directory was read, before a step.
    default void onDirectory(Directory directory) throws StartException {}

    /// See [StartStep.Join].
    default Answer join(StartStep.Join step, Command.Join command) throws StartException {
        return PeerRequests.join(calls(step.proof()), step.contacts(), command);
    }

    /// See [StartStep.Survey].
    ///
    /// @return whether all are empty
    default boolean survey() throws StartException {
        return false;
    }

    /// Creates or restores a cluster, as the options say. If it leaves the directory empty, the
    /// start goes on.
    void create() throws StartException;

    /// Waits for a moment.
    ///
    /// @return whether `bell init` has created a cluster meanwhile
    boolean pause(StartStep.Wait step) throws StartException;

    /// Runs the node, which takes over the directory even if this fails.
    T resume(NodeDirectory dir, ServerConfig config) throws StartException;

    /// Throws the error that ends the start.
    default void refuse(StartStep.Refuse step) throws StartException {
        throw new StartException(step.reason());
    }
}
