package dev.highlander.internal.request;

/** A node without a name of its own is named after its machine and its process, as in {@code web-1:4711}. */
public final class NodeNames {
    private NodeNames() {}

    /** Whether {@code name} is that of the node or of its machine. */
    public static boolean isCalled(String node, String name) {
        return node.equals(name) || machineOf(node).equals(name);
    }

    public static String machineOf(String node) {
        return node.replaceFirst(":\\d+$", "");
    }
}
