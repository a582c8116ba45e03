-- The kinds of objects that real databases contain, with different owners. A restored dump must
-- contain all of them.
CREATE ROLE maker LOGIN CREATEROLE;
CREATE ROLE "app writers" NOINHERIT;
CREATE ROLE orders LOGIN IN ROLE "app writers";
CREATE ROLE auditor BYPASSRLS;
GRANT "app writers" TO auditor WITH ADMIN OPTION;
SELECT :SERVER_VERSION_NUM >= 160000 AS has_options \gset
\if :has_options
GRANT maker TO auditor WITH INHERIT FALSE, SET FALSE;
\endif
ALTER ROLE orders SET search_path = "$user", shop, public;
ALTER ROLE orders SET app.greeting = 'it''s me';
ALTER ROLE orders SET app.key = E'"it''s"\n\t\\secret';
ALTER ROLE auditor SET search_path = '';
ALTER DATABASE shop OWNER TO maker;
ALTER DATABASE shop SET search_path = shop, public;
ALTER ROLE orders IN DATABASE shop SET work_mem = '5MB';
REVOKE CONNECT ON DATABASE shop FROM PUBLIC;
GRANT CONNECT ON DATABASE shop TO orders, auditor, backup;
GRANT EXECUTE ON FUNCTION pg_create_restore_point(text) TO orders;
CREATE EXTENSION pg_stat_statements;
CREATE EXTENSION btree_gist;
COMMENT ON EXTENSION btree_gist IS 'changed';
CREATE SCHEMA shop AUTHORIZATION maker;
CREATE SCHEMA "Odd ""Name""";
SET search_path = shop, public;
SET ROLE maker;
ALTER DEFAULT PRIVILEGES IN SCHEMA shop GRANT SELECT ON TABLES TO auditor;

-- Functions that name tables without a schema, and objects that depend on these functions.
CREATE TABLE rate (code text PRIMARY KEY, r numeric NOT NULL);
INSERT INTO rate VALUES ('EUR', 1.1), ('USD', 1);
CREATE FUNCTION in_usd(c text, a numeric) RETURNS numeric LANGUAGE sql IMMUTABLE
  AS $$ SELECT a * r FROM rate WHERE code = c $$;
CREATE TABLE sale (id integer PRIMARY KEY, c text, a numeric, CHECK (in_usd(c, a) > 0));
INSERT INTO sale VALUES (1, 'EUR', 10), (2, 'USD', 20);
-- PostgreSQL 17 no longer accepts such functions in indexes and materialized views.
SELECT :SERVER_VERSION_NUM < 170000 AS accepts_all \gset
\if :accepts_all
CREATE INDEX sale_usd ON sale (in_usd(c, a));
CREATE MATERIALIZED VIEW turnover AS SELECT sum(in_usd(c, a)) FROM sale;
\else
CREATE MATERIALIZED VIEW turnover AS SELECT sum(a) FROM sale;
\endif
CREATE MATERIALIZED VIEW unpopulated AS SELECT * FROM turnover WITH NO DATA;

-- Privileges and row-level security.
CREATE TABLE invoice (id integer PRIMARY KEY, tenant text NOT NULL, amount integer, secret text);
INSERT INTO invoice SELECT i, 'tenant' || i % 3, i, 's' FROM generate_series(1, 30) i;
ALTER TABLE invoice ENABLE ROW LEVEL SECURITY;
ALTER TABLE invoice FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON invoice TO orders USING (tenant = current_setting('app.tenant', true));
GRANT SELECT (id, tenant, amount), UPDATE (amount) ON invoice TO orders;
CREATE TABLE audit (at timestamptz DEFAULT '2026-01-01', what text);
GRANT INSERT ON audit TO "app writers" WITH GRANT OPTION;
INSERT INTO audit (what) VALUES ('somebody was paid'), (E'a\\b\tc\n\\.\nd'), (NULL);
CREATE VIEW mine WITH (security_barrier) AS SELECT id FROM invoice WHERE amount > 1;
GRANT SELECT ON mine TO orders;

-- Different kinds of tables, columns and constraints.
CREATE TYPE mood AS ENUM ('sad', 'ok');
ALTER TYPE mood ADD VALUE 'fine' BEFORE 'ok';
CREATE DOMAIN positive AS integer CHECK (VALUE > 0);
CREATE TYPE pair AS (a positive, b mood);
CREATE TABLE part (at date NOT NULL, p pair, n integer GENERATED ALWAYS AS IDENTITY (START 7 INCREMENT 3))
  PARTITION BY RANGE (at);
CREATE TABLE part_old PARTITION OF part FOR VALUES FROM (MINVALUE) TO ('2026-01-01');
CREATE TABLE part_new PARTITION OF part DEFAULT;
INSERT INTO part (at, p) VALUES ('2025-05-05', (1, 'fine')), ('2026-05-05', (2, 'sad'));
CREATE TABLE parent (a integer, b integer GENERATED ALWAYS AS (a * 2) STORED);
CREATE TABLE child (c text DEFAULT 'x') INHERITS (parent);
INSERT INTO child VALUES (1);
CREATE TABLE a (id integer PRIMARY KEY, b integer);
CREATE TABLE b (id integer PRIMARY KEY, a integer REFERENCES a DEFERRABLE INITIALLY DEFERRED);
ALTER TABLE a ADD FOREIGN KEY (b) REFERENCES b DEFERRABLE INITIALLY DEFERRED;
BEGIN;
INSERT INTO a VALUES (1, 1);
INSERT INTO b VALUES (1, 1);
COMMIT;
ALTER TABLE a ADD CONSTRAINT later CHECK (b > 5) NOT VALID;
CREATE UNLOGGED TABLE cache (k text, v jsonb);
INSERT INTO cache VALUES ('a', '{"b": [1, null]}');
CREATE TABLE booking (room integer, during tstzrange, EXCLUDE USING gist (room WITH =, during WITH &&));
CREATE TABLE "Select" ("From" integer, "a ""b""" text COLLATE "C", bytes bytea, e float8);
INSERT INTO "Select" VALUES (1, 'é', '\x00ff', 'NaN');
CREATE SEQUENCE loose MINVALUE -5 CYCLE;
SELECT nextval('loose');
CREATE STATISTICS sale_stats (dependencies) ON c, a FROM sale;

-- Triggers, routines and other objects.
CREATE FUNCTION log_change() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = shop
  AS $$ BEGIN INSERT INTO audit (what) VALUES (TG_OP); RETURN NEW; END $$;
REVOKE EXECUTE ON FUNCTION log_change FROM PUBLIC;
CREATE TRIGGER logged AFTER INSERT ON sale FOR EACH ROW EXECUTE FUNCTION log_change();
CREATE TRIGGER silent AFTER INSERT ON rate FOR EACH ROW EXECUTE FUNCTION log_change();
ALTER TABLE rate DISABLE TRIGGER silent;
CREATE RULE no_delete AS ON DELETE TO rate DO INSTEAD NOTHING;
CREATE PROCEDURE refresh() LANGUAGE sql AS $$ REFRESH MATERIALIZED VIEW turnover $$;
CREATE AGGREGATE product(numeric) (SFUNC = numeric_mul, STYPE = numeric);
RESET ROLE;
CREATE FUNCTION watch() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN END $$;
CREATE EVENT TRIGGER watched ON ddl_command_end EXECUTE FUNCTION watch();
CREATE PUBLICATION sales FOR TABLE sale;
CREATE TEXT SEARCH CONFIGURATION public.plain (COPY = simple);
SELECT lo_from_bytea(4711, 'large');
ALTER LARGE OBJECT 4711 OWNER TO orders;
GRANT SELECT ON LARGE OBJECT 4711 TO backup;
