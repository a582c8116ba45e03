CREATE TABLE orders (
  id        bigint  GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  cents     bigint  NOT NULL,
  paid      integer NOT NULL DEFAULT 0, -- number of payments; more than one is an error
  notified  integer NOT NULL DEFAULT 0, -- number of letters to the customer
  cancelled boolean NOT NULL DEFAULT false
);
