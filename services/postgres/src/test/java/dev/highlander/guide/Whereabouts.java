package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.Singleton;

class Whereabouts {
    /** For a page or a dashboard. The answer can be outdated when you read it. */
    static boolean runsHere(String key) {
        return Highlander.find(key).filter(Singleton::isRunning).isPresent();
    }
}
