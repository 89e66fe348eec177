package org.bellwether.lua.tree;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.lua.value.CodeLocation;

/// A node of a compiled function. It does not change after its function is compiled.
public abstract class TreeNode implements CodeLocation {
    /// The stack that evaluating a simple node takes at most, interpreted or compiled.
    static final int NODE_STACK_BYTES = 144;

    private static final TreeNode[] NO_CHILDREN = {};

    /// The line in error messages.
    int line;
    /// The work of one evaluation in half steps, without the blocks below it.
    int weight;
    /// The stack between the start of the function and this node.
    int stackBytes;
    final int height;
    final boolean containsCall;
    private TreeNode[] children;

    TreeNode(int ownWeight, TreeNode... children) {
        int sum = ownWeight;
        int highest = 0;
        boolean calls = this instanceof CallExpression;
        for (TreeNode child : children) {
            sum += child instanceof StatementBlock ? 0 : child.weight;
            highest = Math.max(highest, child.height);
            calls |= child.containsCall;
        }
        this.weight = sum;
        this.height = highest + 1;
        this.containsCall = calls;
        this.children = children;
    }

    static TreeNode[] join(List<? extends TreeNode> nodes, TreeNode... more) {
        List<TreeNode> all = new ArrayList<>(nodes);
        all.addAll(List.of(more));
        return all.toArray(NO_CHILDREN);
    }

    /// Returns the stack that this node takes while it evaluates a child.
    int ownStackBytes() {
        return NODE_STACK_BYTES;
    }

    /// Sets the stack of this node and of all below it, and returns the largest.
    final int measureStack(int bytesAbove) {
        stackBytes = bytesAbove + ownStackBytes();
        int largest = stackBytes;
        for (TreeNode child : children) {
            largest = Math.max(largest, child.measureStack(stackBytes));
        }
        children = NO_CHILDREN;
        return largest;
    }

    /// Returns the number of levels of the tree from this node down.
    public final int height() {
        return height;
    }

    public final void setLine(int line) {
        this.line = line;
    }

    @Override
    public final int line() {
        return line;
    }

    @Override
    public String calleeName() {
        return "?";
    }

    @Override
    public boolean isMethodCall() {
        return false;
    }
}
