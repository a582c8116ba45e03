-- A row for each entry of a Catalog.
SELECT catalog || ' ' || id AS key, name, affects_data, o::text AS details FROM (
  SELECT tableoid, oid, relnamespace, relname, relkind IN ('c', 'S'), concat(
      CASE WHEN relkind IN ('r', 'S') THEN relfilenode END,
      ARRAY(SELECT (attname, atttypid)::text FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 ORDER BY attnum))
    FROM pg_class c
  UNION ALL SELECT t.tableoid, t.oid, typnamespace, typname, true, e.oid || ' ' || enumlabel
    FROM pg_enum e JOIN pg_type t ON t.oid = enumtypid
  UNION ALL SELECT tableoid, oid, typnamespace, typname, false, ''
    FROM pg_type WHERE typrelid = 0 AND typelem = 0
  -- A function with BEGIN ATOMIC has no source text, so pg_dump reads its latest version.
  UNION ALL SELECT tableoid, oid, pronamespace, proname, false, CASE prosrc WHEN '' THEN xmin::text END
    FROM pg_proc
  UNION ALL SELECT t.tableoid, t.oid, relnamespace, tgname, false, t.xmin::text
    FROM pg_trigger t JOIN pg_class c ON c.oid = tgrelid
  UNION ALL SELECT tableoid, oid, stxnamespace, stxname, false, '' FROM pg_statistic_ext
  UNION ALL SELECT tableoid, oid, oprnamespace, oprname, false, '' FROM pg_operator
  UNION ALL SELECT tableoid, oid, opcnamespace, opcname, false, '' FROM pg_opclass
  UNION ALL SELECT tableoid, oid, connamespace, conname, false, '' FROM pg_constraint
  UNION ALL SELECT tableoid, oid, dictnamespace, dictname, false, '' FROM pg_ts_dict
  UNION ALL SELECT tableoid, oid, collnamespace, collname, false, '' FROM pg_collation
  UNION ALL SELECT tableoid, oid, cfgnamespace, cfgname, false, '' FROM pg_ts_config
  UNION ALL SELECT tableoid, oid, oid, nspname, true, '' FROM pg_namespace
  UNION ALL SELECT 'pg_authid'::regclass::oid, oid, NULL, rolname, false, '' FROM pg_roles
) o (catalog, id, schema, name, affects_data, details)
WHERE schema IS NULL OR schema IN (SELECT oid FROM pg_namespace WHERE nspname !~ '^pg_')
ORDER BY id
