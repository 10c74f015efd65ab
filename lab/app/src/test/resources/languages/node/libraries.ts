// Each database library, as its users write it. A write of a negative amount violates a constraint.
import * as mikroMysql from "@mikro-orm/mysql";
import * as mikroPg from "@mikro-orm/postgresql";
import { PrismaMariaDb } from "@prisma/adapter-mariadb";
import { PrismaPg } from "@prisma/adapter-pg";
import * as drizzleMysql from "drizzle-orm/mysql2";
import * as drizzlePg from "drizzle-orm/node-postgres";
import { integer, pgTable, text } from "drizzle-orm/pg-core";
import * as drizzlePostgresJs from "drizzle-orm/postgres-js";
import type { Transaction } from "incumbent";
import knex from "knex";
import { Kysely, MysqlDialect, PostgresDialect } from "kysely";
import mysql from "mysql2";
import pg from "pg";
import postgres from "postgres";
import { DataTypes, Sequelize } from "sequelize";
import { DataSource } from "typeorm";
import { PrismaClient } from "./prisma/client.js";
import { PrismaClient as MysqlPrismaClient } from "./prisma-mysql/client.js";

export type Row = { name: string; amount: number };
export type Work = (tx: Transaction, write: (row: Row) => PromiseLike<unknown>) => Promise<void>;
export type Library = { client: unknown; transaction(work: Work): Promise<unknown> };

// It has two lines, as in an application.
export const insert = (row: Row) => `INSERT INTO ledger\nVALUES ('${row.name}', ${row.amount})`;

const patient = { maxWait: 60_000, timeout: 60_000 };

/** As the guide shows it for Drizzle and Kysely, which do not give us their client. */
function poolForOrm(url: string) {
  const pool = new pg.Pool({ connectionString: url });
  pool.on("error", console.warn);
  pool.on("connect", (client) => client.on("error", console.warn));
  return pool;
}

/** A driver without an ORM, and without an error listener of the application's. */
function driver<T extends Transaction>(
  client: unknown,
  open: () => Promise<T>,
  query: (db: T, sql: string) => Promise<unknown>,
  close: (db: T) => unknown,
): Library {
  return {
    client,
    async transaction(work) {
      const db = await open();
      try {
        await query(db, "BEGIN");
        await work(db, (row) => query(db, insert(row)));
        await query(db, "COMMIT");
      } catch (error) {
        await query(db, "ROLLBACK");
        throw error;
      } finally {
        await close(db);
      }
    },
  };
}

/** With one connection, the pool's next use reconnects the one that was terminated. */
export function onPostgresJs(version: typeof postgres, url: string): Record<string, Library> {
  const sql = version(url, { max: 1 });
  const drizzle = drizzlePostgresJs.drizzle(version(url, { max: 1 }));
  return {
    postgresjs: {
      client: sql,
      transaction: (work) => sql.begin((tx) => work(tx, (row) => tx.unsafe(insert(row)))),
    },
    drizzlepostgresjs: {
      client: drizzle,
      transaction: (work) => drizzle.transaction((tx) => work(tx, (row) => tx.execute(insert(row)))),
    },
  };
}

async function onEitherDatabase(url: string, isMysql: boolean): Promise<Record<string, Library>> {
  const dialect = isMysql
    ? new MysqlDialect({ pool: mysql.createPool(url) as never })
    : new PostgresDialect({ pool: poolForOrm(url) });
  const kysely = new Kysely<{ ledger: Row }>({ dialect });
  const builder = knex({ client: isMysql ? "mysql2" : "pg", connection: url });
  const sequelize = new Sequelize(url, { logging: false });
  const columns = { name: { type: DataTypes.TEXT, primaryKey: true }, amount: DataTypes.INTEGER };
  const ledger = sequelize.define("ledger", columns, { freezeTableName: true, timestamps: false });
  const typeorm = await new DataSource({ type: isMysql ? "mysql" : "postgres", url }).initialize();
  const mikro = { clientUrl: url, discovery: { warnWhenNoEntities: false } };
  const em: mikroPg.SqlEntityManager = (
    await (isMysql ? mikroMysql.MikroORM.init(mikro) : mikroPg.MikroORM.init(mikro))
  ).em;
  return {
    mikroorm: {
      client: em,
      transaction: (work) =>
        em.transactional((tx) =>
          work(
            (sql) => tx.execute(sql),
            (row) => tx.execute(insert(row)),
          ),
        ),
    },
    kysely: {
      client: kysely,
      transaction: (work) =>
        kysely.transaction().execute((tx) => work(tx, (row) => tx.insertInto("ledger").values(row).execute())),
    },
    knex: {
      client: builder,
      transaction: (work) => builder.transaction((tx) => work(tx, (row) => tx.raw(insert(row)))),
    },
    sequelize: {
      client: sequelize,
      transaction: (work) => sequelize.transaction((tx) => work(tx, (row) => ledger.create(row, { transaction: tx }))),
    },
    typeorm: {
      client: typeorm,
      transaction: (work) => typeorm.transaction((tx) => work(tx, (row) => tx.query(insert(row)))),
    },
  };
}

export async function onPostgres(url: string): Promise<Record<string, Library>> {
  const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: url }) });
  const drizzle = drizzlePg.drizzle(poolForOrm(url));
  const ledger = pgTable("ledger", { name: text(), amount: integer() });
  const pool = new pg.Pool({ connectionString: url }).on("error", console.warn);
  const connect = async () => {
    const client = new pg.Client(url);
    await client.connect();
    return client;
  };
  const query = (db: pg.ClientBase, sql: string) => db.query(sql);
  return {
    ...(await onEitherDatabase(url, false)),
    prisma: {
      client: prisma,
      transaction: (work) => prisma.$transaction((tx) => work(tx, (data) => tx.ledger.create({ data })), patient),
    },
    drizzle: {
      client: drizzle,
      transaction: (work) => drizzle.transaction((tx) => work(tx, (row) => tx.insert(ledger).values(row))),
    },
    ...onPostgresJs(postgres, url),
    pg: driver(await connect(), connect, query, (db) => db.end()),
    pgpool: driver(
      pool,
      () => pool.connect(),
      query,
      (db: pg.PoolClient) => db.release(),
    ),
  };
}

export async function onMysql(url: string): Promise<Record<string, Library>> {
  const drizzle = drizzleMysql.drizzle(url);
  const prisma = new MysqlPrismaClient({ adapter: new PrismaMariaDb(url, { useTextProtocol: true }) });
  return {
    ...(await onEitherDatabase(url, true)),
    drizzle: {
      client: drizzle,
      transaction: (work) => drizzle.transaction((tx) => work(tx, (row) => tx.execute(insert(row)))),
    },
    prisma: {
      client: prisma,
      transaction: (work) => prisma.$transaction((tx) => work(tx, (data) => tx.ledger.createMany({ data })), patient),
    },
  };
}
