package dev.highlander.spring.internal.actuator;

import dev.highlander.Highlander;
import dev.highlander.State;
import dev.highlander.lock.Locks;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;

/** Tells the info endpoint which singletons run on this instance, and which are on standby. */
public record HighlanderInfo(Locks locks, Highlander highlander) implements InfoContributor {
    @Override
    public void contribute(Info.Builder builder) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("node", locks.node().name());
        details.put("running", SingletonReports.keys(highlander, State::hasChild));
        details.put("standby", SingletonReports.keys(highlander, state -> !state.hasChild()));
        builder.withDetail("highlander", details);
    }
}
