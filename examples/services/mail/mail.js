// Tells each customer that their order has shipped. Reads its connection settings from PGHOST and so on.

import { randomUUID } from "node:crypto";
import pg from "pg";

// Must not commit or roll back. To try again later, throw.
async function handle(db, message) {
  if (message.type !== "order-shipped") throw new Error(`unknown type: ${message.type}`);
  const text = `Your order is coming ${message.payload.toString()}.`;
  await db.query("INSERT INTO letter VALUES ($1, $2)", [message.key, text]);
  // A trigger passes this row to cutline.send (see mail.sql).
  await db.query("INSERT INTO outbox VALUES ($1, 'letter', $2, 'customer-notified', $3)", [
    randomUUID(),
    message.key,
    { text },
  ]);
}

async function connect() {
  const db = new pg.Client({ connectionTimeoutMillis: 20_000, query_timeout: 60_000 });
  db.on("error", console.error); // The next query fails, too.
  db.on("notification", () => wake());
  await db.connect();
  await db.query("LISTEN cutline_inbox");
  await db.query("SET default_transaction_isolation = 'read committed'"); // Otherwise, instances conflict.
  await db.query("SET idle_in_transaction_session_timeout = '10s'"); // In case this process freezes.
  await db.query("SET tcp_user_timeout = '10s'"); // In case it freezes while reading a large result.
  await db.query("SET lock_timeout = '10s'"); // In case it freezes while waiting for a lock.
  await db.query("SET statement_timeout = '50s'"); // In case a statement never ends.
  return db;
}

let wake = () => {};
let db = await connect();
while (true) {
  const notified = new Promise((resolve) => (wake = resolve));
  await db.query("BEGIN"); // One transaction takes the message and handles it.
  const [message] = (await db.query("SELECT *, txid_current() AS txid FROM cutline.receive()")).rows;
  try {
    if (message) {
      await handle(db, message);
      const { rows } = await db.query("SELECT txid_current()"); // Fails if handle has hidden an SQL error.
      if (rows[0].txid_current !== message.txid) throw new Error("handle has ended its transaction");
    }
    // If you add a WHERE or a JOIN above, a commit without a row would lose a message.
    await db.query(message ? "COMMIT" : "ROLLBACK");
  } catch (error) {
    if (!message) throw error;
    console.error(error);
    db.end(); // The connection may be lost, for example if handle was idle for too long.
    db = await connect(); // The message is back in the inbox. Let others go first.
    await db.query("SELECT cutline.postpone($1)", [message.id]);
  }
  if (!message) {
    const timer = setTimeout(wake, 1000); // Wait for a notification, but no longer than a second.
    await notified;
    clearTimeout(timer);
  }
}
