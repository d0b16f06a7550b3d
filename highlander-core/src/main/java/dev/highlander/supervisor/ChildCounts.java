package dev.highlander.supervisor;

import java.util.List;

/**
 * The numbers of children.
 *
 * @param specs all children, alive or not
 * @param active the children that are alive
 * @param supervisors the children with children of their own, alive or not
 * @param workers all other children, alive or not
 */
public record ChildCounts(int specs, int active, int supervisors, int workers) {
    /** Counts these children. */
    public static ChildCounts of(List<ChildInfo> children) {
        int active = (int) children.stream().filter(ChildInfo::alive).count();
        int supervisors = (int) children.stream()
                .filter(child -> child.type() == ChildType.SUPERVISOR)
                .count();
        return new ChildCounts(children.size(), active, supervisors, children.size() - supervisors);
    }
}
