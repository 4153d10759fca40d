CREATE TABLE purchases (id text PRIMARY KEY, cents bigint NOT NULL CHECK (cents > 0));
