"""Ships each order that has been paid. Reads its connection settings from PGHOST, PGDATABASE and so on."""

import select
import traceback

import psycopg2
from psycopg2.extras import NamedTupleCursor


def handle(sql, message):
    """Must not commit or roll back. To try again later, raise an exception."""
    if message.type != "order-paid":
        raise ValueError(f"unknown type: {message.type}")
    cents = int(bytes(message.payload).decode())
    sql.execute("INSERT INTO parcel VALUES (%s, %s)", [message.key, cents])
    sql.execute("SELECT cutline.send('mail', 'order-shipped', %s, %s)", [message.key, "by bicycle"])


def connect():
    db = psycopg2.connect("connect_timeout=20 keepalives_idle=20 tcp_user_timeout=60000", cursor_factory=NamedTupleCursor)
    with db, db.cursor() as sql:
        sql.execute("LISTEN cutline_inbox")
        sql.execute("SET default_transaction_isolation = 'read committed'")  # Otherwise, instances conflict.
        sql.execute("SET idle_in_transaction_session_timeout = '10s'")  # In case this process freezes.
        sql.execute("SET tcp_user_timeout = '10s'")  # In case it freezes while reading a large result.
        sql.execute("SET lock_timeout = '10s'")  # In case it freezes while waiting for a lock.
        sql.execute("SET statement_timeout = '50s'")  # In case a statement never ends.
    return db


db = connect()
while True:
    message = None
    try:
        with db, db.cursor() as sql:  # One transaction takes the message and handles it.
            sql.execute("SELECT *, txid_current() AS txid FROM cutline.receive()")
            message = sql.fetchone()
            if message:
                handle(sql, message)
                sql.execute("SELECT txid_current()")  # This fails if handle has hidden an SQL error.
                if sql.fetchone()[0] != message.txid:
                    raise RuntimeError("handle has ended its transaction")
            else:
                db.rollback()  # If you add a WHERE or a JOIN above, a commit would lose a message.
    except Exception:
        if not message:
            raise
        traceback.print_exc()
        db.close()  # The connection may be lost, for example if handle was idle for too long.
        db = connect()
        with db, db.cursor() as sql:  # The message is back in the inbox. Let others go first.
            sql.execute("SELECT cutline.postpone(%s)", [message.id])
    if not message and not db.notifies:
        select.select([db], [], [], 1)  # Wait for a notification, but no longer than a second.
    db.notifies.clear()
