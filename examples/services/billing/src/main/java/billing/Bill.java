package billing;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

@Entity
@Table(name = "bills")
public class Bill {
    @Id
    String id;

    long cents;

    protected Bill() {}

    Bill(String id, long cents) {
        this.id = id;
        this.cents = cents;
    }
}
