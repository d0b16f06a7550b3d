package dev.highlander.guide;

import dev.highlander.spring.LeaderRoles;
import dev.highlander.supervisor.ChildSpec;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class LeaderRole {
    @Bean
    ChildSpec leader(LeaderRoles roles) {
        return roles.role("mail-relay");
    }
}
