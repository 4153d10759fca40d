package contract;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** A strict mapper, for the services that get none from Spring Boot. */
@Configuration(proxyBeanMethods = false)
class JacksonMapper {
    @Bean
    ObjectMapper mapper() {
        return new ObjectMapper()
                .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .setPropertyNamingStrategy(
                        "SNAKE_CASE".equals(System.getenv("NAMING"))
                                ? PropertyNamingStrategies.SNAKE_CASE
                                : PropertyNamingStrategies.LOWER_CAMEL_CASE);
    }
}
