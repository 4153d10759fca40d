package shop.billing;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.List;

@Path("/bills")
@ApplicationScoped
public class BillsResource {

    public record Bill(String order, long cents) {}

    @Inject
    private Database database;

    @GET
    @Produces(MediaType.APPLICATION_JSON)
    public List<Bill> all() {
        return database.query(
                row -> new Bill(row.getString(1), row.getLong(2)),
                "SELECT order_id, cents FROM bills ORDER BY order_id");
    }
}
