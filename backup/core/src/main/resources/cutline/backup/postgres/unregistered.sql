-- A row for each relation that can hold data, and belongs to an extension which hasn't registered it.
WITH members AS (
  -- A script makes an object a member in the command that creates it, but ALTER EXTENSION ADD is a
  -- command of its own.
  SELECT classid, objid, refobjid AS extension, xmin AS transaction,
    EXISTS (SELECT FROM pg_depend d WHERE (d.classid, d.objid) = (m.classid, m.objid)
      AND d.deptype <> 'e' AND d.xmin = m.xmin AND d.cmin = m.cmin) AS is_scripted
  FROM pg_depend m WHERE deptype = 'e'
), extensions AS MATERIALIZED (
  SELECT e.oid, extname, coalesce(extconfig, '{}') AS registered,
    -- pg_upgrade creates an extension without its script, and then adds each member.
    EXISTS (SELECT FROM members JOIN pg_depend d ON d.xmin = transaction
      WHERE extension = e.oid AND is_scripted AND (d.classid, d.objid) = (e.tableoid, e.oid))
      AS is_traceable
  FROM pg_extension e
)
SELECT c.tableoid || ' ' || c.oid AS key, c.oid, c.oid::regclass AS identity, nspname, relname,
  CASE relkind WHEN 'S' THEN 'sequence' WHEN 'm' THEN 'materialized view' ELSE 'table' END AS type,
  relispopulated AS is_populated,
  -- pg_partition_tree would lock them.
  (WITH RECURSIVE parts AS (SELECT inhrelid FROM pg_inherits WHERE inhparent = c.oid AND relkind = 'p'
      UNION ALL SELECT i.inhrelid FROM pg_inherits i JOIN parts ON i.inhparent = parts.inhrelid)
    SELECT string_agg(inhrelid::regclass::text, ', ' ORDER BY inhrelid) FROM parts) AS partitions,
  quote_ident(extname) AS extension, is_traceable AND NOT is_scripted AS is_added,
  has_table_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE')
    AND NOT row_security_active(c.oid) AS is_readable,
  (SELECT rolsuper FROM pg_roles WHERE oid = relowner) AS is_trusted
FROM members JOIN extensions e ON e.oid = extension
  JOIN pg_class c ON (c.tableoid, c.oid) = (classid, objid)
  JOIN pg_namespace n ON n.oid = relnamespace
WHERE relkind IN ('r', 'p', 'm', 'S') AND c.oid <> ALL (registered)
  -- If a script has created a table with a sequence, the table stands for both.
  AND NOT (relkind = 'S' AND is_scripted AND EXISTS (SELECT FROM pg_depend d
    WHERE (d.classid, d.objid, d.refclassid) = (c.tableoid, c.oid, c.tableoid)
      AND d.deptype IN ('a', 'i') AND d.refobjid <> ALL (registered)))
ORDER BY extname, nspname, relname
