-- The tables that a service needs to exchange messages and to take part in backups.

CREATE SCHEMA cutline;

CREATE TABLE cutline.service (
  one         boolean     PRIMARY KEY DEFAULT true CHECK (one),
  version     integer     NOT NULL DEFAULT 1,  -- of these tables
  id          uuid        NOT NULL DEFAULT gen_random_uuid(), -- a new one each time the service joins
  joining     uuid[]      NOT NULL DEFAULT '{}', -- the id of each attempt to join, stored before Kafka learns it
  name        text,                            -- set when the service first starts
  epoch       bigint      NOT NULL DEFAULT 1,  -- raised by each restore
  joined      text,                            -- the server process in which this database last joined;
                                               -- a copy runs in a different process, and must ask first.
                                               -- 'chosen' if this database may replace another one
  urls        text[]      NOT NULL DEFAULT '{}', -- how this database has been reached, newest first;
                                               -- a copy that is reached in another way can't join
  cluster     text,                            -- the id of the Kafka cluster to which this database belongs
  control     text,                            -- the id of the Kafka topic in which it last joined
  announced   bigint      NOT NULL DEFAULT 0,  -- the newest snapshot announced here
  cut         bigint      NOT NULL DEFAULT 0,  -- the newest snapshot whose cut was made
  relay       text,                            -- the instance that may number messages
  relay_until timestamptz NOT NULL DEFAULT '-infinity', -- when that instance's right expires
  relay_ready boolean     NOT NULL DEFAULT false, -- whether that instance has read the control topic
  relay_read  bigint      NOT NULL DEFAULT 0,  -- the last entry in the control topic that a relay has handled
  stopped     text,                            -- why the service no longer sends or receives messages
  accepted    bigint      NOT NULL DEFAULT 0,  -- how many times a loss of data has been accepted
  restored    text,                            -- the backup with which this epoch started
  backed_up   timestamptz                      -- when the last complete backup was taken
);
INSERT INTO cutline.service DEFAULT VALUES;

-- Always fails. While messages are being handled, a cursor on this function is open. A COMMIT has to fetch
-- the cursor's rows, so the COMMIT fails, too.
CREATE FUNCTION cutline.unfinished() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  RAISE 'a message handler must not end the transaction it runs in' USING ERRCODE = '2D000';
END $$;

-- Messages that are not confirmed yet. A row gets its partition and number before it is sent.
CREATE TABLE cutline.outbox (
  id        bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  at        timestamptz NOT NULL DEFAULT clock_timestamp(),
  receiver  text        NOT NULL,
  key       text,
  type      text        NOT NULL,
  headers   text[]      NOT NULL,              -- name, value, name, value ...
  payload   bytea       NOT NULL,
  partition integer,
  number    bigint,
  previous  bigint                             -- the checksum of the earlier messages in the channel
);
-- Without compression, the relay can get the headers' size without reading them.
ALTER TABLE cutline.outbox ALTER headers SET STORAGE EXTERNAL;
CREATE INDEX outbox_new ON cutline.outbox (id) WHERE number IS NULL;
CREATE UNIQUE INDEX outbox_channel ON cutline.outbox (receiver, partition, number)
  WHERE number IS NOT NULL;

-- Sends a message as part of the current transaction. The limit is Service.MAX_BYTES.
CREATE FUNCTION cutline.send(receiver text, type text, key text, payload bytea, headers text[] DEFAULT '{}')
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  bytes bigint := octet_length(payload) + 4 * cardinality(headers) + octet_length(convert_to(type, 'UTF8'))
    + octet_length(convert_to(coalesce(key, ''), 'UTF8')) + octet_length(convert_to(array_to_string(headers, ' '), 'UTF8'));
BEGIN
  IF receiver = '' OR length(receiver) > 64 OR receiver COLLATE "C" ~ '[^A-Za-z0-9_-]' THEN
    RAISE 'a service''s name must consist of 1 to 64 letters, digits, _ or -: %', receiver;
  ELSIF array_ndims(headers) > 1 OR cardinality(headers) % 2 = 1 OR array_position(headers, NULL) IS NOT NULL THEN
    RAISE 'headers must be a list of names and values, such as ARRAY[''trace'', ''a1'']';
  ELSIF bytes > 900000 THEN
    RAISE 'a message of % bytes is too large; the maximum is 900000', bytes;
  END IF;
  -- The relay relies on the transaction getting its id before the row does.
  INSERT INTO cutline.outbox (receiver, type, key, payload, headers)
  SELECT receiver, type, key, payload, headers WHERE pg_current_xact_id() IS NOT NULL;
END $$;

-- Sends text as UTF-8. A cast to bytea would misread backslashes.
CREATE FUNCTION cutline.send(receiver text, type text, key text, payload text, headers text[] DEFAULT '{}')
RETURNS void LANGUAGE sql AS $$ SELECT cutline.send(receiver, type, key, convert_to(payload, 'UTF8'), headers) $$;

-- One row for each channel, which leads to one partition of a receiver's topic. The row changes all the
-- time, and the database keeps all versions of the row while a dump is running. The key includes the number,
-- so that queries find the newest version first.
CREATE TABLE cutline.sent (
  receiver  text    NOT NULL,
  partition integer NOT NULL,
  number    bigint  NOT NULL DEFAULT 0,        -- the last assigned number
  checksum  bigint  NOT NULL DEFAULT 0,        -- a checksum of all messages up to that number
  deleted   bigint  NOT NULL DEFAULT 0,        -- up to this number, confirmed messages have been deleted
  PRIMARY KEY (receiver, partition, number)
);

-- Up to where the service has read its Kafka topic. If the database loses its last commits in a failover,
-- the service reads the messages again whose effects were lost.
CREATE TABLE cutline.topic (
  partition integer     PRIMARY KEY,
  next      bigint      NOT NULL               -- the offset of the next record to read
);

-- Two rows for each incoming channel: its position, and a row with the number 0 that never changes. The
-- second row ensures that only one instance can handle the channel's first message.
CREATE TABLE cutline.received (
  sender    text    NOT NULL,
  partition integer NOT NULL,
  number    bigint  NOT NULL DEFAULT 0,        -- the last handled number
  checksum  bigint  NOT NULL DEFAULT 0,        -- a checksum of all messages up to that number
  PRIMARY KEY (sender, partition, number)
);

-- Messages that could not be handled, and later ones with the same key.
CREATE TABLE cutline.set_aside (
  id        bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  at        timestamptz NOT NULL DEFAULT clock_timestamp(),
  sender    text        NOT NULL,
  key       text,
  type      text        NOT NULL,
  headers   text[]      NOT NULL,
  payload   bytea       NOT NULL,
  reason    text        NOT NULL
);
CREATE INDEX set_aside_key ON cutline.set_aside USING hash (key); -- Keys may be too long for a B-tree.

-- Messages whose handler has not returned for minutes. They are set aside when they arrive again.
CREATE TABLE cutline.hanging (
  sender    text    NOT NULL,
  partition integer NOT NULL,
  number    bigint  NOT NULL,
  PRIMARY KEY (sender, partition, number)
);

-- The library calls the next two functions in a handler's transaction, so their settings must end with them.
-- They always use indexes, because a plan that was made for a small table stays in use while the table grows.
-- They don't wait long for locks, because another instance may be handling the channel's message for minutes.

-- Moves an incoming channel to a new position. Returns false if it isn't at the old position.
CREATE FUNCTION cutline.move(sender text, partition integer,
  old_number bigint, old_checksum bigint, new_number bigint, new_checksum bigint) RETURNS boolean LANGUAGE plpgsql
SET enable_seqscan = off SET enable_bitmapscan = off SET lock_timeout = '100ms' AS $$
BEGIN
  UPDATE cutline.received r SET number = new_number, checksum = new_checksum
  WHERE (r.sender, r.partition, r.number, r.checksum) = ($1, $2, old_number, old_checksum) AND r.number > 0;
  RETURN FOUND;
END $$;

-- Returns why a message must be set aside; NULL if it can be handled. While the last set-aside message with the
-- key is being retried, this waits for its lock. Otherwise, the new message could be set aside although nothing
-- precedes it any longer. The lock on cutline.hanging shows other instances that the transaction is the library's.
CREATE FUNCTION cutline.reason(sender text, partition integer, number bigint, key text) RETURNS text LANGUAGE plpgsql
SET enable_seqscan = off SET enable_bitmapscan = off SET lock_timeout = '100ms' SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN CASE
    WHEN EXISTS (SELECT FROM cutline.hanging h WHERE (h.sender, h.partition, h.number) = ($1, $2, $3) FOR KEY SHARE)
      THEN 'its handler did not return'
    WHEN EXISTS (SELECT FROM cutline.set_aside s WHERE (s.sender, s.key) = ($1, $4) FOR KEY SHARE)
      THEN 'an earlier message with the same key was set aside' END;
END $$;

-- Messages that a sidecar has received, and that its service hasn't taken yet.
CREATE TABLE cutline.inbox (
  id        bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  at        timestamptz NOT NULL DEFAULT clock_timestamp(),
  sender    text        NOT NULL,
  key       text,
  type      text        NOT NULL,
  headers   text[]      NOT NULL,
  payload   bytea       NOT NULL,
  retry_at  timestamptz                        -- set by the service if it couldn't handle the message
);
-- Finds the message before another one with the same key, without reading the older, deleted ones. Keys may be too
-- long for a B-tree. The id is negated, or PostgreSQL might use the primary key instead, and read other keys' rows.
CREATE INDEX inbox_key ON cutline.inbox (sender, hashtext(key), (-id));

-- Deletes and returns the oldest message that no other transaction has taken, if there is one. A message
-- waits until the deletion of all earlier messages with its sender and key has been committed.
CREATE FUNCTION cutline.receive() RETURNS SETOF cutline.inbox LANGUAGE sql
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off AS $$
  DELETE FROM cutline.inbox WHERE id = (
    SELECT id FROM cutline.inbox m
    WHERE coalesce(retry_at <= clock_timestamp(), true) AND (
      SELECT true FROM cutline.inbox
      WHERE sender = m.sender AND hashtext(key) = hashtext(m.key) AND key = m.key AND -id > -m.id
      ORDER BY -id LIMIT 1) IS NULL
    ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
  RETURNING *
$$;

-- Makes receive() skip a message for a minute. Each further call extends the delay, up to an hour, so that a
-- few messages that fail slowly can't take up all the time. Returns false if another instance has taken it.
CREATE FUNCTION cutline.postpone(message_id bigint) RETURNS boolean LANGUAGE plpgsql
SET enable_seqscan = off SET lock_timeout = '1s' AS $$
BEGIN
  UPDATE cutline.inbox SET retry_at = now() + least('1 hour', greatest('1 min', retry_at - at)) WHERE id = message_id;
  RETURN FOUND;
EXCEPTION WHEN lock_not_available THEN
  RETURN false; -- If we waited, one slow message would hold up two instances.
END
$$;

GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA cutline TO PUBLIC; -- Many databases don't do so by default.
