package dev.highlander.spring.internal.actuator;

import dev.highlander.spring.HighlanderEndpoint;
import dev.highlander.spring.SingletonReport;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.Selector.Match;

/**
 * Replaces {@link HighlanderEndpoint} before Boot 3.4. Those versions have no {@code defaultAccess}, so they would open its write
 * operations to everybody who may read it.
 */
@Endpoint(id = "highlander", defaultAccess = Access.READ_ONLY) // the metadata of both endpoints must agree
public final class ReadOnlyEndpoint {
    private final HighlanderEndpoint whole;

    public ReadOnlyEndpoint(HighlanderEndpoint whole) {
        this.whole = whole;
    }

    @ReadOperation
    public HighlanderEndpoint.Overview overview() {
        return whole.overview();
    }

    @ReadOperation
    public @Nullable List<SingletonReport> singleton(@Selector(match = Match.ALL_REMAINING) String[] key) {
        return whole.singleton(String.join("/", key));
    }
}
