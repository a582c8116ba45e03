-- A row for each DatabaseObject. Oids below 16384 are built in.
WITH here AS (
  SELECT tableoid AS catalog, * FROM pg_database WHERE datname = current_database()
), links AS (
  SELECT classid, objid, refclassid, refobjid, deptype FROM pg_depend
  WHERE objid >= 16384 AND (classid, objid) <> (refclassid, refobjid)
  -- These depend on nothing. A schema counts as being in itself.
  UNION SELECT tableoid, oid, tableoid, oid, 'n' FROM pg_namespace
  UNION SELECT tableoid, oid, NULL, NULL, NULL FROM pg_publication
  UNION SELECT tableoid, oid, NULL, NULL, NULL FROM pg_foreign_data_wrapper
  UNION SELECT tableoid, oid, NULL, NULL, NULL FROM pg_extension WHERE oid >= 16384
  UNION SELECT catalog, oid, NULL, NULL, NULL FROM here
), objects AS (
  SELECT classid, objid, min(nspname::text) AS schema,
    string_agg(refclassid || ' ' || refobjid, ',')
      FILTER (WHERE n.oid IS NULL AND deptype IN ('a', 'i', 'e')) AS part_of,
    string_agg(refclassid || ' ' || refobjid, ',')
      FILTER (WHERE n.oid IS NULL AND deptype = 'n') AS uses
  FROM links LEFT JOIN pg_namespace n ON (n.tableoid, n.oid) = (refclassid, refobjid)
  GROUP BY classid, objid
), definitions (classid, objid, owner, definition) AS (
  SELECT tableoid, oid, nspowner, 'the owner ' || nspowner::regrole FROM pg_namespace
  UNION ALL SELECT tableoid, oid, extowner, 'the schema ' || extnamespace::regnamespace
    FROM pg_extension
  UNION ALL SELECT tableoid, oid, proowner,
      format('the owner %s and the checksum %s', proowner::regrole,
        to_hex(hashtextextended(pg_get_functiondef(oid), 0)))
    FROM pg_proc WHERE oid >= 16384 AND prokind <> 'a'
), privileges (classid, objid, owner, acl) AS (
  SELECT tableoid, oid, nspowner, nspacl FROM pg_namespace
  UNION ALL SELECT catalog, oid, datdba, coalesce(datacl, acldefault('d', datdba)) FROM here
  UNION ALL SELECT tableoid, oid, proowner, coalesce(proacl, acldefault('f', proowner))
    FROM pg_proc WHERE oid >= 16384
), traits (classid, objid, trait) AS (
  SELECT classid, objid,
      privilege_type || ' for ' || coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC')
    FROM privileges, aclexplode(nullif(acl, '{}')) WHERE grantee <> owner
  UNION SELECT tableoid, oid, 'version ' || extversion FROM pg_extension
  UNION SELECT catalog, oid, 'the owner ' || datdba::regrole FROM here
  UNION SELECT catalog, oid, 'the comment ' || quote_literal(description)
    FROM here JOIN pg_shdescription ON (classoid, objoid) = (catalog, oid)
  -- Traits are printed, and a value may be a secret.
  UNION SELECT catalog, oid, concat('the setting ', split_part(setting, '=', 1),
      ' with the checksum ', to_hex(hashtext(setting)), ' for ' || nullif(setrole, 0)::regrole)
    FROM here JOIN pg_db_role_setting ON setdatabase = oid, unnest(setconfig) setting
)
SELECT classid || ' ' || objid AS key, id.type, id.identity, o.schema, relname AS relation,
  part_of, uses, definition, coalesce(pg_has_role(owner, 'USAGE'), false) AS owned,
  coalesce(t.list, '[]') AS traits
FROM objects o
  LEFT JOIN definitions USING (classid, objid)
  LEFT JOIN (SELECT classid, objid, json_agg(trait ORDER BY trait) AS list FROM traits GROUP BY 1, 2) t
    USING (classid, objid)
  LEFT JOIN pg_class c ON (c.tableoid, c.oid) = (classid, objid),
  pg_identify_object(classid, objid, 0) id
WHERE id.identity IS NOT NULL -- It is null if the object has just been dropped.
  AND coalesce(o.schema, id.schema, '') !~ '^(pg_|information_schema$)'
ORDER BY objid, classid
