-- Keeps the view order_status of docs/develop/postgresql.md in the table current_orders.
BEGIN;
CREATE FUNCTION renew_order() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM current_orders WHERE stream IN (OLD.stream, NEW.stream);
    INSERT INTO current_orders SELECT * FROM order_status WHERE stream IN (OLD.stream, NEW.stream);
    RETURN NULL;
END $$;
CREATE TRIGGER renew AFTER INSERT OR UPDATE OR DELETE ON orders FOR EACH ROW EXECUTE FUNCTION renew_order();
CREATE TABLE current_orders AS SELECT * FROM order_status;
ALTER TABLE current_orders ADD PRIMARY KEY (stream);
COMMIT;
