CREATE TABLE IF NOT EXISTS payments (id uuid PRIMARY KEY, dollars bigint NOT NULL);
