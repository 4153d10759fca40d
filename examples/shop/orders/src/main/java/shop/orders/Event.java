package shop.orders;

/**
 * An entry of an order's stream.
 *
 * @param type placed, billed or shipped
 */
public record Event(String type, String order, long cents) {}
