package org.bellwether.lua.value;

/// Ends a run that has used up its budget. A script cannot catch it.
public final class LuaLimitException extends RuntimeException {
    /// The part of the budget that was used up.
    public enum Resource {
        STEPS, MEMORY
    }

    private final Resource resource;

    LuaLimitException(Resource resource) {
        super(resource == Resource.STEPS
                ? "The script exceeded its limit of steps"
                : "The script exceeded its limit of memory", null, false, false);
        this.resource = resource;
    }

    public Resource resource() {
        return resource;
    }
}
