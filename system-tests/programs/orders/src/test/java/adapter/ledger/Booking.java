package adapter.ledger;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

@Entity
@Table(name = "bookings")
public class Booking {
    @Id
    String id;

    protected Booking() {}

    Booking(String id) {
        this.id = id;
    }
}
