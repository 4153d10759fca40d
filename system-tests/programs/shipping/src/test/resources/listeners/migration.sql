CREATE TABLE earlier_tables AS SELECT tablename FROM pg_tables WHERE schemaname = current_schema();
CREATE TABLE bills (id bigserial PRIMARY KEY, cents bigint NOT NULL);
