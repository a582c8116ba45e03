-- Removes Cutline's quiesce triggers. Run it as the tables' owner, outside a transaction. It locks one table at
-- a time. If a lock times out, run it again.
DO $remove$
DECLARE
  target pg_catalog.regclass;
BEGIN
  SET LOCAL search_path = pg_catalog, pg_temp; -- Keeps out other roles' functions, until the next COMMIT.
  FOR target IN SELECT tgrelid FROM pg_trigger WHERE tgname = 'cutline_quiesce' LOOP
    SET LOCAL lock_timeout = '2s';
    EXECUTE format('DROP TRIGGER cutline_quiesce ON %s', target);
    COMMIT;
    SET LOCAL search_path = pg_catalog, pg_temp;
  END LOOP;
  DROP FUNCTION IF EXISTS cutline_quiesce.wait();
  DROP SCHEMA IF EXISTS cutline_quiesce;
END $remove$;
