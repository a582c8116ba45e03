CREATE TABLE parcel (order_id bigint NOT NULL);
