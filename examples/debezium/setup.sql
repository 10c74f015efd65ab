-- Run this once as a superuser, on PostgreSQL 14 or later with wal_level = logical.
-- Give the two roles passwords if your server requires them.
CREATE ROLE shop LOGIN;
CREATE ROLE debezium LOGIN REPLICATION;
GRANT CREATE ON SCHEMA public TO shop; -- for Incumbent's tables
GRANT pg_signal_backend TO shop; -- to take the replication slot from a paused leader

CREATE TABLE orders (id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY, item TEXT);
CREATE PUBLICATION order_history FOR TABLE orders;
GRANT SELECT ON orders TO debezium;

CREATE TABLE order_history (id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY, change JSONB NOT NULL);
CREATE TABLE engine_offset (source BYTEA PRIMARY KEY, position BYTEA);
GRANT SELECT, INSERT, UPDATE ON orders, order_history, engine_offset TO shop;
