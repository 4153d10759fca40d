package tickets;

import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class TicketsApplication {
    public static void main(String[] arguments) {
        SpringApplication application = new SpringApplication(TicketsApplication.class);
        application.setKeepAlive(true);
        application.run(arguments).getBeansOfType(HealthIndicator.class).keySet()
                .forEach(name -> System.out.println("> health " + name));
    }

    @Bean
    DataSource database() {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(System.getenv("JDBC_URL"));
        database.setUser(System.getenv("PGUSER"));
        database.setPassword(System.getenv("PGPASSWORD"));
        return database;
    }
}
