CREATE TABLE customers (id BIGINT PRIMARY KEY, email TEXT NOT NULL, login TEXT);
CREATE TABLE orders (
  id BIGINT PRIMARY KEY, customer BIGINT NOT NULL REFERENCES customers, day DATE NOT NULL,
  cents BIGINT NOT NULL, currency TEXT NOT NULL, coupon TEXT, closed BOOLEAN NOT NULL DEFAULT FALSE);
CREATE INDEX ON orders (customer);

CREATE TABLE audit_log (customer BIGINT NOT NULL, event TEXT NOT NULL);
CREATE TABLE daily_totals (customer BIGINT, day DATE, cents BIGINT NOT NULL, PRIMARY KEY (customer, day));
CREATE TABLE export_lines (job TEXT, order_id BIGINT, line TEXT NOT NULL, PRIMARY KEY (job, order_id));
CREATE TABLE export_files (job TEXT PRIMARY KEY, content TEXT NOT NULL);
