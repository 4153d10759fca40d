package contract;

import jakarta.persistence.EntityManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;

@Configuration(proxyBeanMethods = false)
@Profile("jpa")
class SpringStorage {
    @Bean
    Adapter.Storage storage(EntityManager entities) {
        return new JpaStorage(entities);
    }
}
