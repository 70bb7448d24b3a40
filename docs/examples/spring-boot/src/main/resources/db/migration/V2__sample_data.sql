INSERT INTO customers SELECT n, 'Customer' || n || '@shop.example' FROM generate_series(1, 2000) AS n;

-- Each of the first 100 customers has one order on each of the last 20 days.
INSERT INTO orders
SELECT customer * 100 + age, customer, (now() AT TIME ZONE 'UTC')::date - age, 500 + customer * age, 'EUR'
FROM generate_series(1, 100) AS customer, generate_series(0, 19) AS age;

-- This order makes the export of customer 13 fail.
UPDATE orders SET currency = NULL WHERE id = 1305;
