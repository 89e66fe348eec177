package org.bellwether.lua.value;

/// A value without content. Scripts meet only one: `cjson.null`.
public final class LuaUserdata extends LuaObject {
    public static final LuaUserdata NULL = new LuaUserdata();

    private LuaUserdata() {
        super(0);
    }

    @Override
    protected void addTo(MemoryCount count) {
        // All runs share the only one.
    }
}
