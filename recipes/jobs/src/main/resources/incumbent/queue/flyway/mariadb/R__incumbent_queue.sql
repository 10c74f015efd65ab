-- The table of Incumbent's queued jobs.
CREATE TABLE IF NOT EXISTS incumbent_queue (
  job_key        VARCHAR(200) NOT NULL,
  job            VARCHAR(100) NOT NULL,
  aside          BIGINT NOT NULL,
  run_id         BIGINT NOT NULL,
  payload        MEDIUMTEXT,
  scheduled_for  BIGINT NOT NULL,
  failures       INTEGER NOT NULL,
  interruptions  INTEGER NOT NULL,
  state          VARCHAR(16) NOT NULL,
  detail         VARCHAR(1000),
  schedule       VARCHAR(400),
  schedule_since BIGINT NOT NULL,
  slot           VARCHAR(255) NOT NULL,
  token          BIGINT NOT NULL,
  claim          BIGINT NOT NULL,
  changed_at     BIGINT NOT NULL,
  due            BIGINT,
  PRIMARY KEY (job_key, job, aside),
  INDEX incumbent_queue_due (slot, job, due, job_key)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;
