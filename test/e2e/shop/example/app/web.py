"""The shop's API. Like many applications, it never checks the connections of its pool, and exits without a database."""
import logging
import os
import signal
import sys
import time
from pathlib import Path

import waitress
from flask import Flask, abort, request
from redis import Redis
from sqlalchemy import create_engine, text
from sqlalchemy.exc import OperationalError

app = Flask("shop")
# A connection that is opened before its Service exists gets no response for two minutes.
database = create_engine("postgresql://shop@postgres/postgres?connect_timeout=2")
cache = Redis("redis")
receipts = Path("/receipts")


def query(statement, **parameters):
    with database.begin() as connection:
        return [dict(row) for row in connection.execute(text(statement), parameters).mappings()]


@app.get("/")
def home():
    return {"greeting": os.environ["GREETING"]}


@app.get("/products/<name>")
def get_product(name):
    if price := cache.get(name):
        return {"price": int(price), "cached": True}
    [product] = query("SELECT price FROM products WHERE name = :name", name=name) or abort(404)
    cache.set(name, product["price"])
    return {**product, "cached": False}


@app.post("/products/<name>")
def set_price(name):
    price = request.get_json(force=True)["price"]
    [product] = query("UPDATE products SET price = :price WHERE name = :name RETURNING *", name=name, price=price)
    cache.set(name, price)
    return product


@app.get("/orders")
def list_orders():
    return query("SELECT * FROM orders ORDER BY id")


@app.post("/orders")
def add_order():
    product = request.get_json(force=True)["product"]
    [order] = query("INSERT INTO orders (product) VALUES (:product) RETURNING *", product=product)
    (receipts / f"{product}.txt").write_text(f"Order {order['id']}\n")
    return order


def connect_to_database():
    deadline = time.monotonic() + int(os.environ["CONNECT_SECONDS"])
    while True:
        try:
            return query("SELECT 1")
        except OperationalError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.05)


logging.basicConfig(level=logging.INFO)
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
connect_to_database()
waitress.serve(app, port=8080)
