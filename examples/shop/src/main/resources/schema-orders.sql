CREATE TABLE IF NOT EXISTS orders (id uuid PRIMARY KEY, dollars bigint NOT NULL, paid boolean NOT NULL);
