-- Stored format 9, dumped from SQLite. Never change this file: every later version must open it.
CREATE TABLE incumbent_queue (
  job_key        VARCHAR(200) NOT NULL,
  job            VARCHAR(100) NOT NULL,
  aside          BIGINT NOT NULL,
  run_id         BIGINT NOT NULL,
  payload        TEXT,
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
  PRIMARY KEY (job_key, job, aside)
);
INSERT INTO "incumbent_queue" VALUES('tenant','mail',0,8983317408797158285,'',1830308400000,0,0,'none','','0 0 4 1 1 * Europe/Berlin adjusted for DST',1799531597953,'-',0,0,1799531598042,1830308400000);
INSERT INTO "incumbent_queue" VALUES('-','pay',-1,0,'',0,0,0,'none','shop','',0,'+',0,0,0,NULL);
INSERT INTO "incumbent_queue" VALUES('failed','pay',0,6075830497827823432,'payload of fail',1799531598254,1,0,'failed','java.lang.IllegalStateException: declined','',0,'-',0,0,1799531602402,NULL);
INSERT INTO "incumbent_queue" VALUES('again','pay',0,3882855139700858264,'später',4102444800000,0,0,'none','','',0,'-',0,0,1799531603502,4102444800000);
INSERT INTO "incumbent_queue" VALUES('<img src=x> it''s','pay',0,1719314696173744364,'payload of <img',1799531602772,1,0,'failed','java.lang.IllegalStateException: declined','',0,'-',0,0,1799531602847,NULL);
INSERT INTO "incumbent_queue" VALUES('-','mail',-1,0,'',0,0,0,'paused','shop','',0,'+',0,0,0,NULL);
INSERT INTO "incumbent_queue" VALUES('again','pay',3882855139700858264,5864506956597615677,'payload of agai',1799531602562,1,0,'failed','java.lang.IllegalStateException: declined','',0,'-',0,0,1799531602715,NULL);
INSERT INTO "incumbent_queue" VALUES('old','orphan',0,6186955662330888170,'x',1767225600000,0,0,'none','','',0,'-',0,0,1799531603558,1799531603558);
INSERT INTO "incumbent_queue" VALUES('running','pay',0,4357645848493824752,'in flight',1799531603596,0,0,'none','','',0,'shop/queue/member/1',1,3604495471644661866,1799531603622,NULL);
CREATE INDEX incumbent_queue_due ON incumbent_queue (slot, job, due, job_key);
