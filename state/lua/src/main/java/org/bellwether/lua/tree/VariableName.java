package org.bellwether.lua.tree;

/// A variable in an error message.
///
/// @param kind `local`, `upvalue`, `global`, `field` or `method`
record VariableName(String kind, String name) {
    @Override
    public String toString() {
        return kind + " '" + name + "'";
    }
}
