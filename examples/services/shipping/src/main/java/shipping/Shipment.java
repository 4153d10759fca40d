package shipping;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

@Entity
@Table(name = "shipments")
public class Shipment {
    @Id
    String id;

    long cents;

    protected Shipment() {}

    Shipment(String id, long cents) {
        this.id = id;
        this.cents = cents;
    }
}
