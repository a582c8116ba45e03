-- A row for each Part of an ExtensionMember, and rows without sql, so that every member has one.
-- The keys of the excluded objects are filled in, because printing a definition may lock its table.
WITH members AS MATERIALIZED (
  SELECT classid, objid, type || ' ' || identity AS member, identity, quote_ident(extname) AS extension,
    extversion || ' on ' || current_setting('server_version_num')::integer / 10000 AS version
  FROM pg_depend JOIN pg_extension e ON e.oid = refobjid, pg_identify_object(classid, objid, 0)
  WHERE deptype = 'e' AND objid >= 16384
    AND classid = ANY ('{pg_class, pg_proc, pg_type, pg_ts_dict, pg_ts_config}'::regclass[])
    AND classid || ' ' || objid <> ALL ('{EXCLUDED}')
    AND identity IS NOT NULL -- It is null if the object has just been dropped.
), routines AS MATERIALIZED (
  SELECT member, identity, p.* FROM members JOIN pg_proc p ON (p.tableoid, p.oid) = (classid, objid)
), relations AS MATERIALIZED (
  SELECT member, identity, 'ALTER TABLE ' || identity AS alter_it, c.oid AS id, c.*
  FROM members JOIN pg_class c ON (c.tableoid, c.oid) = (classid, objid) WHERE relkind <> 'c'
), columns AS MATERIALIZED (
  SELECT member, identity, alter_it, relkind, a.*, quote_ident(attname) AS name,
    format('%s ALTER %I', alter_it, attname) AS alter_column, pg_get_expr(adbin, adrelid) AS expression,
    format_type(atttypid, atttypmod) AS type,
    ' COLLATE ' || nullif(attcollation, typcollation)::regcollation AS collated
  FROM relations JOIN pg_attribute a ON attrelid = id JOIN pg_type t ON t.oid = atttypid
    LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
  WHERE attnum > 0 AND NOT attisdropped
), firing (code, words) AS (
  VALUES ('D', 'DISABLE'), ('R', 'ENABLE REPLICA'), ('A', 'ENABLE ALWAYS')
), parts (member, kind, position, sql, undo) AS (
  -- The restoring role stands in for a superuser, whom the target may not have.
  SELECT member, 'OWNER', 0, format('%s OWNER TO %I', alter_it, rolname), NULL
    FROM relations JOIN pg_roles r ON r.oid = relowner WHERE NOT rolsuper
  UNION ALL SELECT member, 'OWNER', 0, format('ALTER ROUTINE %s OWNER TO %I', identity, rolname), NULL
    FROM routines JOIN pg_roles r ON r.oid = proowner WHERE NOT rolsuper
  -- These two say how and when PostGIS was built.
  UNION ALL SELECT member, 'CODE', 0, pg_get_functiondef(oid), NULL
    FROM routines WHERE prokind <> 'a' AND proname !~ '^postgis_(\w+_)?scripts_(build_date|installed)$'
  UNION ALL SELECT member, 'CODE', 0, concat('CREATE OR REPLACE VIEW ', identity,
      ' WITH (' || array_to_string(reloptions, ', ') || ')', ' AS ', pg_get_viewdef(id)), NULL
    FROM relations WHERE relkind = 'v'
  UNION ALL SELECT member, 'CODE', 0, 'ALTER ' || member || ' (' || dictinitoption || ')', NULL
    FROM members JOIN pg_ts_dict d ON (d.tableoid, d.oid) = (classid, objid)
  UNION ALL SELECT member, 'CODE', 0,
      format('ALTER %s ALTER MAPPING FOR %I WITH ', member, alias)
        || string_agg(mapdict::regdictionary::text, ', ' ORDER BY mapseqno),
      format('ALTER %s DROP MAPPING FOR %I', member, alias)
    FROM members JOIN pg_ts_config c ON (c.tableoid, c.oid) = (classid, objid)
      JOIN pg_ts_config_map ON mapcfg = c.oid JOIN ts_token_type(cfgparser) ON tokid = maptokentype
    GROUP BY member, alias
  -- The first value goes before the oldest one, which the script has created.
  UNION ALL SELECT member, 'COLUMN', enumsortorder,
      concat(format('ALTER %s ADD VALUE IF NOT EXISTS %L', member, enumlabel), coalesce(
        ' AFTER ' || quote_literal(lag(enumlabel) OVER (PARTITION BY objid ORDER BY enumsortorder)),
        ' BEFORE ' || quote_literal(nullif(first_value(enumlabel) OVER (PARTITION BY objid ORDER BY e.oid), enumlabel)))), NULL
    FROM members JOIN pg_enum e ON ('pg_type'::regclass, enumtypid) = (classid, objid)
  -- A column is first added with its default, so that the script's rows get it. That fails if the
  -- default needs the dump's tables or sequences. Then the next part adds it, because the rows need it.
  UNION ALL SELECT member, 'COLUMN', attnum - 0.5,
      concat(alter_it, ' ADD IF NOT EXISTS ', name, ' ', type, collated) || ' DEFAULT ' || expression, NULL
    FROM columns WHERE relkind IN ('r', 'p', 'f') AND attgenerated = ''
  UNION ALL SELECT member, 'COLUMN', attnum,
      concat(alter_it, ' ADD IF NOT EXISTS ', name, ' ', type, collated, CASE attgenerated
        WHEN '' THEN format('; %s TYPE %s%s USING %s::%2$s', alter_column, type, collated, name)
        WHEN 's' THEN format(' GENERATED ALWAYS AS (%s) STORED', expression)
        ELSE format(' GENERATED ALWAYS AS (%s)', expression) END),
      format('%s DROP %s', alter_it, name)
    FROM columns WHERE relkind IN ('r', 'p', 'f')
  UNION ALL SELECT member, 'DEFAULT', attnum, alter_column || ' SET DEFAULT ' || expression,
      alter_column || ' DROP DEFAULT'
    FROM columns WHERE attgenerated = ''
  UNION ALL SELECT member, 'DEFAULT', attnum, format('ALTER SEQUENCE %s OWNED BY %s.%s', seqrelid::regclass, identity, name), NULL
    FROM columns JOIN pg_depend ON (refclassid, refobjid, refobjsubid) = ('pg_class'::regclass, attrelid, attnum)
      JOIN pg_sequence ON (classid, objid, deptype) = ('pg_class'::regclass, seqrelid, 'a')
  UNION ALL SELECT member, 'NOT_NULL', attnum, alter_column || ' SET NOT NULL', alter_column || ' DROP NOT NULL'
    FROM columns WHERE attnotnull AND relkind <> 'S'
  -- Unless a script has created an identity's sequence, pg_dump knows neither it nor its value.
  UNION ALL SELECT c.member, 'CONSTRAINT', attnum,
      format('%s ADD GENERATED %s AS IDENTITY (SEQUENCE NAME %s INCREMENT %s MINVALUE %s MAXVALUE %s START %s)',
        alter_column, CASE attidentity WHEN 'a' THEN 'ALWAYS' ELSE 'BY DEFAULT' END, seqrelid::regclass,
        seqincrement, seqmin, seqmax, seqstart)
      || concat(format('; SELECT setval(%L, ', seqrelid::regclass) || pg_sequence_last_value(seqrelid) || ')'), NULL
    FROM columns c JOIN pg_depend ON (refclassid, refobjid, refobjsubid) = ('pg_class'::regclass, attrelid, attnum)
      JOIN pg_sequence ON (classid, objid, deptype) = ('pg_class'::regclass, seqrelid, 'i')
    WHERE seqrelid NOT IN (SELECT id FROM relations)
  UNION ALL SELECT member, CASE WHEN contype IN ('p', 'u') THEN 'KEY' ELSE 'CONSTRAINT' END, 0,
      format('%s ADD CONSTRAINT %I ', alter_it, conname) || pg_get_constraintdef(c.oid),
      format('%s DROP CONSTRAINT %I', alter_it, conname)
    FROM relations JOIN pg_constraint c ON conrelid = id
    WHERE contype IN ('p', 'u', 'c', 'f', 'x') AND conislocal AND conparentid = 0
  UNION ALL SELECT member, 'CONSTRAINT', 0,
      format('ALTER DOMAIN %s ADD CONSTRAINT %I ', identity, conname) || pg_get_constraintdef(c.oid),
      format('ALTER DOMAIN %s DROP CONSTRAINT %I', identity, conname)
    FROM members JOIN pg_constraint c ON ('pg_type'::regclass, contypid) = (classid, objid) WHERE contype = 'c'
  -- With ONLY, a partitioned table's index would stay invalid.
  UNION ALL SELECT member, CASE WHEN indisunique THEN 'KEY' ELSE 'INDEX' END, 0,
      replace(pg_get_indexdef(indexrelid), ' ON ONLY ' || identity, ' ON ' || identity),
      'DROP INDEX ' || indexrelid::regclass
    FROM relations JOIN pg_index ON indrelid = id
    WHERE indisvalid AND NOT EXISTS (SELECT FROM pg_depend
      WHERE classid = 'pg_class'::regclass AND objid = indexrelid AND deptype IN ('i', 'P'))
  UNION ALL SELECT member, 'INDEX', 1, pg_get_statisticsobjdef(s.oid),
      format('DROP STATISTICS %s.%I', stxnamespace::regnamespace, stxname)
    FROM relations JOIN pg_statistic_ext s ON stxrelid = id
  UNION ALL SELECT member, 'TRIGGER', 0,
      pg_get_triggerdef(t.oid) || concat('; ' || alter_it || ' ' || words || ' TRIGGER ' || quote_ident(tgname)),
      format('DROP TRIGGER %I ON %s', tgname, identity)
    FROM relations JOIN pg_trigger t ON tgrelid = id LEFT JOIN firing ON code = tgenabled::text
    WHERE NOT tgisinternal AND tgparentid = 0
  UNION ALL SELECT member, 'TRIGGER', 1,
      pg_get_ruledef(r.oid) || concat(' ' || alter_it || ' ' || words || ' RULE ' || quote_ident(rulename)),
      format('DROP RULE %I ON %s', rulename, identity)
    FROM relations JOIN pg_rewrite r ON ev_class = id LEFT JOIN firing ON code = ev_enabled::text
    WHERE rulename <> '_RETURN'
  UNION ALL SELECT member, 'POLICY', 0,
      concat(format('CREATE POLICY %I ON %s', polname, identity),
        CASE WHEN NOT polpermissive THEN ' AS RESTRICTIVE' END,
        ' FOR ' || CASE polcmd WHEN 'r' THEN 'SELECT' WHEN 'a' THEN 'INSERT' WHEN 'w' THEN 'UPDATE' WHEN 'd' THEN 'DELETE' END,
        ' TO ' || (SELECT string_agg(quote_ident(rolname), ', ' ORDER BY rolname) FROM pg_roles WHERE oid = ANY (polroles)),
        ' USING (' || pg_get_expr(polqual, id) || ')', ' WITH CHECK (' || pg_get_expr(polwithcheck, id) || ')'),
      format('DROP POLICY %I ON %s', polname, identity)
    FROM relations JOIN pg_policy ON polrelid = id
  UNION ALL SELECT member, 'ROW_SECURITY', 0, alter_it || turn_on || ' ROW LEVEL SECURITY',
      alter_it || turn_off || ' ROW LEVEL SECURITY'
    FROM relations, LATERAL (VALUES (relrowsecurity, ' ENABLE', ' DISABLE'),
      (relforcerowsecurity, ' FORCE', ' NO FORCE')) flag (is_on, turn_on, turn_off)
    WHERE is_on
  UNION ALL SELECT member, 'SETTING', 0, format('%s SET (%I = %L)', alter_it, option_name, option_value),
      format('%s RESET (%I)', alter_it, option_name)
    FROM relations, pg_options_to_table(reloptions)
  UNION ALL SELECT member, 'SETTING', 1, alter_it || ' SET UNLOGGED', alter_it || ' SET LOGGED'
    FROM relations WHERE relpersistence = 'u' AND relkind = 'r'
  UNION ALL SELECT member, 'SETTING', 2,
      alter_it || ' REPLICA IDENTITY ' || CASE relreplident WHEN 'f' THEN 'FULL' WHEN 'n' THEN 'NOTHING'
        ELSE (SELECT format('USING INDEX %I', i.relname) FROM pg_index JOIN pg_class i ON i.oid = indexrelid
          WHERE indrelid = id AND indisreplident) END,
      alter_it || ' REPLICA IDENTITY DEFAULT'
    FROM relations WHERE relkind IN ('r', 'p') AND relreplident <> 'd'
  UNION ALL SELECT member, 'SETTING', 2 + inhseqno, alter_it || ' INHERIT ' || inhparent::regclass,
      alter_it || ' NO INHERIT ' || inhparent::regclass
    FROM relations JOIN pg_inherits ON inhrelid = id WHERE NOT relispartition
  UNION ALL SELECT member, 'SETTING', 3,
      format('ALTER TABLE %s ATTACH PARTITION %s %s', inhparent::regclass, identity, pg_get_expr(relpartbound, id)),
      format('ALTER TABLE %s DETACH PARTITION %s', inhparent::regclass, identity)
    FROM relations JOIN pg_inherits ON inhrelid = id WHERE relispartition
  UNION ALL SELECT member, 'SEQUENCE', 0,
      format('ALTER SEQUENCE %s AS %s INCREMENT %s MINVALUE %s MAXVALUE %s START %s CACHE %s %s', identity,
        seqtypid::regtype, seqincrement, seqmin, seqmax, seqstart, seqcache,
        CASE WHEN seqcycle THEN 'CYCLE' ELSE 'NO CYCLE' END), NULL
    FROM relations JOIN pg_sequence ON seqrelid = id
  -- PostgreSQL 14 has neither lists of columns nor row filters, so they are read through JSON.
  UNION ALL SELECT member, 'PUBLICATION', 0,
      concat(format('ALTER PUBLICATION %I ADD TABLE ONLY %s', pubname, identity),
        (SELECT ' (' || string_agg(name, ', ' ORDER BY attnum) || ')' FROM columns
          WHERE attrelid = id AND to_jsonb(r) -> 'prattrs' @> to_jsonb(attnum)),
        (SELECT ' WHERE (' || (to_jsonb(t) ->> 'rowfilter') || ')' FROM pg_publication_tables t
          WHERE t.pubname = p.pubname AND format('%I.%I', schemaname, tablename) = identity)), NULL
    FROM relations JOIN pg_publication_rel r ON prrelid = id JOIN pg_publication p ON p.oid = prpubid
  UNION ALL SELECT member, 'COMMENT', objsubid,
      format('%s ON %s %s IS %L', command, CASE objsubid WHEN 0 THEN o.type ELSE 'COLUMN' END, o.identity, remark), NULL
    FROM members JOIN (SELECT classoid, objoid, objsubid, 'COMMENT' AS command, description AS remark FROM pg_description
        UNION ALL SELECT classoid, objoid, objsubid, format('SECURITY LABEL FOR %I', provider), label FROM pg_seclabel) r
      ON (classoid, objoid) = (classid, objid), pg_identify_object(classid, objid, objsubid) o
)
-- The planner expects one member. With a LEFT JOIN, it would print all parts again for each.
SELECT member, extension, version, kind, sql, undo FROM members FULL JOIN parts USING (member)
ORDER BY objid, position, sql
