CREATE TABLE parcel (order_id bigint NOT NULL, cents bigint NOT NULL);
