package contract;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;

@Entity
public class Counter {
    @Id
    int id;

    @Version
    int version;

    int total;

    public void add() {
        total++;
    }
}
