package shop.billing;

/**
 * An entry of an order's stream. Billing shares this JSON with Orders, but no code.
 *
 * @param type placed, billed or shipped
 */
public record Event(String type, String order, long cents) {}
