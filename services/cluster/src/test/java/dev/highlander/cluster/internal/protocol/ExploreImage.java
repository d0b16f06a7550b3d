package dev.highlander.cluster.internal.protocol;

import dev.highlander.explore.Image;
import java.util.Set;

/** The state of a node. */
final class ExploreImage extends Image {
    /** These fields never change. */
    private static final Set<String> CONSTANT =
            Set.of("settings", "rules", "registryRules", "who", "resolver", "lease");

    private ExploreImage() {}

    static byte[] of(Object node) {
        ExploreImage image = new ExploreImage();
        image.any(node);
        return image.bytes();
    }

    @Override
    protected void field(String name, Object owner, Object value) {
        if (!CONSTANT.contains(name.substring(name.indexOf('.') + 1))) {
            any(value);
        }
    }
}
