package orders;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

@Entity
@Table(name = "purchases")
public class Purchase {
    @Id
    String id;

    long cents;

    protected Purchase() {}

    Purchase(String id, long cents) {
        this.id = id;
        this.cents = cents;
    }
}
