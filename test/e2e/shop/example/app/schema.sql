CREATE TABLE products (name text PRIMARY KEY, price integer NOT NULL);
CREATE TABLE orders (id serial PRIMARY KEY, product text NOT NULL REFERENCES products);
INSERT INTO products VALUES ('tea', 10), ('coffee', 12);
