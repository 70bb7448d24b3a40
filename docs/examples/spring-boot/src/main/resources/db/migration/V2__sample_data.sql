INSERT INTO customers SELECT n, 'Customer' || n || '@shop.example' FROM generate_series(1, 2000) AS n;

-- Each of the first 100 customers has one order on each of the last 20 days.
INSERT INTO orders
SELECT customer * 100 + age, customer, (now() AT TIME ZONE 'UTC')::date - age, 500 + customer * age, 'EUR', CASE WHEN age % 2 = 0 THEN 'WELCOME' END
FROM generate_series(1, 100) AS customer, generate_series(0, 19) AS age;

-- There is no rate for this order's currency, so the export of customer 13 fails.
UPDATE orders SET currency = 'CHF' WHERE id = 1305;
