CREATE TABLE letter (order_id bigint NOT NULL, text text NOT NULL);

-- This service already had an outbox, in the layout of Debezium's event router.
CREATE TABLE outbox (
  id            uuid PRIMARY KEY,
  aggregatetype varchar(255) NOT NULL,
  aggregateid   varchar(255) NOT NULL,
  type          varchar(255) NOT NULL,
  payload       jsonb
);

-- Sends each new row to the services that are interested in its aggregatetype.
CREATE FUNCTION outbox_to_cutline() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM cutline.send(receiver, NEW.type, NEW.aggregateid, coalesce(NEW.payload::text, ''), ARRAY['id', NEW.id::text])
  FROM (VALUES ('letter', 'orders')) AS route (aggregatetype, receiver)
  WHERE aggregatetype = NEW.aggregatetype;
  IF NOT FOUND THEN
    RAISE 'no service receives events of %: add a route to outbox_to_cutline', NEW.aggregatetype;
  END IF;
  RETURN NULL;
END $$;
CREATE TRIGGER to_cutline AFTER INSERT ON outbox FOR EACH ROW EXECUTE FUNCTION outbox_to_cutline();
