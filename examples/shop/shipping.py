"""Ships each order once. This is the second subscriber of the topic `orders`."""

import json
import os

import confluent_kafka
import psycopg2

database = psycopg2.connect(os.environ.get("DATABASE", "postgresql://localhost/shipping"))
database.autocommit = True
sql = database.cursor()
sql.execute("CREATE TABLE IF NOT EXISTS shipping (id uuid PRIMARY KEY, dollars bigint NOT NULL)")

consumer = confluent_kafka.Consumer({
    "bootstrap.servers": os.environ.get("KAFKA", "localhost:9092"),
    "group.id": "shipping",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,  # An automatic commit could come before the work.
    "topic.metadata.refresh.interval.ms": 2000,  # The topic may not exist yet.
})
consumer.subscribe(["orders"])
print("Started shipping", flush=True)

while True:
    record = consumer.poll()
    if record.error():
        print(record.error(), flush=True)
        continue
    order = json.loads(record.value())
    sql.execute("INSERT INTO shipping VALUES (%(id)s, %(dollars)s) ON CONFLICT DO NOTHING", order)
    consumer.commit(record)
