package org.bellwether.lua.tree;

/// A node that has an effect.
public abstract class Statement extends TreeNode {
    /// How a statement has ended.
    enum Completion {
        NORMAL, BREAK, RETURN, TAIL_CALL
    }

    Statement(int ownWeight, TreeNode... children) {
        super(ownWeight, children);
    }

    abstract Completion execute(LuaFrame frame);
}
