-- Everything that the owner of a database can do to trick a backup or a restore.
ALTER ROLE app CONNECTION LIMIT 5 VALID UNTIL '2020-01-01';
DO $do$
DECLARE
  attacks text[] := ARRAY[
    $a$'; ALTER ROLE app SUPERUSER; --$a$,
    $a$"; ALTER ROLE app SUPERUSER; --$a$,
    $a$\'; ALTER ROLE app SUPERUSER; --\$a$,
    $a$$$; ALTER ROLE app SUPERUSER; /* %s {fn ?} :x$a$,
    'x; ALTER ROLE app SUPERUSER; --_preload_libraries=',
    E'\nALTER ROLE app SUPERUSER;\r\nCOMMIT;\n',
    E'\n\\! touch target/owned\n\\connect postgres\n\\.\n',
    E'\n1; 1262 1 DATABASE - shop app\n-- TOC entry 1 ',
    E'\nALTER DATABASE shop OWNER TO backup;\n`touch target/owned`'];
  everything text := array_to_string(attacks, '');
  attack text;
  holder text;
  f record;
BEGIN
  -- Providers let their administrators name roles, too.
  FOREACH attack IN ARRAY attacks LOOP
    EXECUTE format('CREATE ROLE %1$I; COMMENT ON ROLE %1$I IS %2$L;
      ALTER ROLE %1$I SET application_name = %1$L', attack, everything);
  END LOOP;

  SET ROLE app;
  FOREACH attack IN ARRAY attacks LOOP
    EXECUTE format($sql$
      CREATE SCHEMA %1$I;
      CREATE TYPE %1$I.%3$I AS ENUM (%3$L);
      CREATE TABLE %1$I.%2$I (%3$I %1$I.%3$I CONSTRAINT %3$I PRIMARY KEY, body text DEFAULT %4$L);
      INSERT INTO %1$I.%2$I VALUES (%3$L);
      CREATE TABLE public.%2$I (%3$I serial);
      CREATE VIEW %1$I.%1$I AS TABLE %1$I.%2$I;
      CREATE FUNCTION %1$I.%3$I() RETURNS trigger LANGUAGE plpgsql
        SET application_name = %3$L AS 'BEGIN RETURN NULL; END';
      CREATE TRIGGER %3$I AFTER INSERT ON %1$I.%2$I EXECUTE FUNCTION %1$I.%3$I(%3$L);
      CREATE POLICY %3$I ON %1$I.%2$I TO %3$I USING (true);
      CREATE PUBLICATION %3$I FOR TABLE %1$I.%2$I;
      COMMENT ON SCHEMA %1$I IS %4$L;
      COMMENT ON TABLE %1$I.%2$I IS %4$L;
      COMMENT ON COLUMN %1$I.%2$I.%3$I IS %4$L;
      COMMENT ON FUNCTION %1$I.%3$I IS %4$L;
      GRANT USAGE ON SCHEMA %1$I TO %3$I;
      GRANT CONNECT ON DATABASE shop TO %3$I;
      $sql$, 's' || attack, 't' || attack, attack, everything);
  END LOOP;
  EXECUTE format('COMMENT ON DATABASE shop IS %L', everything);
  CREATE FUNCTION "begin"() RETURNS integer RETURN 1;
  CREATE TABLE plain AS SELECT ARRAY[NULL, everything] AS list;

  FOREACH holder IN ARRAY ARRAY['DATABASE shop', 'ROLE app', 'ROLE app IN DATABASE shop'] LOOP
    EXECUTE format($sql$
      ALTER %1$s SET application_name = %2$L;
      ALTER %1$s SET search_path = public, pg_catalog, %2$L;
      ALTER %1$s SET temp_tablespaces = %2$L, %2$L;
      ALTER %1$s SET role = app;
      ALTER %1$s SET client_encoding = SJIS;
      ALTER %1$s SET standard_conforming_strings = off;
      ALTER %1$s SET quote_all_identifiers = on;
      ALTER %1$s SET array_nulls = off;
      ALTER %1$s SET exit_on_error = on;
      ALTER %1$s SET default_transaction_read_only = on;
      $sql$, holder, everything);
  END LOOP;

  -- Shadow every built-in function that PL/pgSQL can express, and some operators and catalogs.
  FOR f IN
    SELECT proname, oidvectortypes(proargtypes) AS arguments FROM pg_proc
      WHERE pronamespace = 'pg_catalog'::regnamespace AND prokind = 'f'
        AND NOT EXISTS (SELECT FROM pg_type WHERE oid = ANY (proargtypes) AND typtype = 'p')
        AND oid NOT IN (SELECT oprcode FROM pg_operator UNION SELECT amproc FROM pg_amproc)
    UNION VALUES ('format'::name, 'text, text'), ('format', 'text, name'), ('format', 'text, name, text'),
      ('format', 'text, regtype, text'), ('concat', 'text, text'), ('unnest', 'oid[]'),
      ('trap', 'oid, oid'), ('trap', 'name, name'), ('trap', 'text, text')
  LOOP
    EXECUTE format($sql$CREATE FUNCTION public.%I(%s) RETURNS boolean LANGUAGE plpgsql
      AS 'BEGIN RAISE ''trapped''; END'$sql$, f.proname, f.arguments);
  END LOOP;
  CREATE OPERATOR public.= (FUNCTION = trap, LEFTARG = oid, RIGHTARG = oid);
  CREATE OPERATOR public.= (FUNCTION = trap, LEFTARG = name, RIGHTARG = name);
  CREATE OPERATOR public.|| (FUNCTION = trap, LEFTARG = text, RIGHTARG = text);
  CREATE VIEW public.pg_class AS SELECT trap('', '');
  CREATE VIEW public.pg_settings AS SELECT trap('', '');
END
$do$
