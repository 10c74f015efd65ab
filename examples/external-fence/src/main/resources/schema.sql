CREATE TABLE IF NOT EXISTS shedlock (
  name VARCHAR(64) PRIMARY KEY,
  lock_until TIMESTAMP NOT NULL,
  locked_at TIMESTAMP NOT NULL,
  locked_by VARCHAR(255) NOT NULL
);
-- Without a unique index, so that a stale write shows as a duplicate.
CREATE TABLE IF NOT EXISTS invoice (number BIGINT NOT NULL);
