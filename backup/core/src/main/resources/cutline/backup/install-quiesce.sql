-- Installs Cutline's quiesce triggers on all tables that you own. Run it outside a transaction, and again after
-- you add tables. It locks one table at a time. If a lock times out, run it again.
DO $install$
DECLARE
  target pg_catalog.regclass;
BEGIN
  SET LOCAL search_path = pg_catalog, pg_temp; -- Keeps out other roles' functions, until the next COMMIT.
  IF to_regproc('cutline_quiesce.wait') IS NULL THEN
    CREATE SCHEMA cutline_quiesce;
    GRANT USAGE ON SCHEMA cutline_quiesce TO PUBLIC;
    -- Waits while a backup holds the advisory lock whose key is "cutline" in ASCII.
    CREATE FUNCTION cutline_quiesce.wait() RETURNS trigger LANGUAGE plpgsql AS $wait$
    BEGIN
      IF pg_catalog.pg_try_advisory_lock_shared(27995165589859941)
          AND pg_catalog.pg_advisory_unlock_shared(27995165589859941) THEN
        RETURN NULL;
      END IF;
      BEGIN
        PERFORM pg_catalog.set_config('lock_timeout', '400', true);
        PERFORM pg_catalog.pg_advisory_xact_lock_shared(27995165589859941);
        RAISE lock_not_available; -- Rolling back this block undoes the lock and the timeout.
      EXCEPTION WHEN lock_not_available THEN
        RETURN NULL;
      END;
    END $wait$;
  ELSIF NOT EXISTS (SELECT FROM pg_proc p JOIN pg_roles r ON r.oid = proowner
      WHERE p.oid = to_regproc('cutline_quiesce.wait') AND pg_has_role(r.oid, current_user, 'MEMBER')) THEN
    -- Its owner could run code as anyone who writes to your tables.
    RAISE 'cutline_quiesce.wait() belongs to a role that lacks your privileges'
      USING HINT = 'Run this as that role. Or remove the triggers, and install them as a member of all owners.';
  END IF;
  FOR target IN
    SELECT oid FROM pg_class c
    WHERE relkind IN ('r', 'p') AND pg_has_role(relowner, 'USAGE')
      AND relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'
      AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
      AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgname = 'cutline_quiesce')
  LOOP
    SET LOCAL lock_timeout = '2s';
    EXECUTE format('CREATE TRIGGER cutline_quiesce BEFORE INSERT OR UPDATE OR DELETE ON %s
      FOR EACH STATEMENT EXECUTE FUNCTION cutline_quiesce.wait()', target);
    COMMIT;
    SET LOCAL search_path = pg_catalog, pg_temp;
  END LOOP;
END $install$;
