// Each database library, as its users write it. A write of a negative amount violates a constraint.
import { MikroORM } from "@mikro-orm/postgresql";
import { PrismaPg } from "@prisma/adapter-pg";
import * as drizzleMysql from "drizzle-orm/mysql2";
import * as drizzlePg from "drizzle-orm/node-postgres";
import { integer, pgTable, text } from "drizzle-orm/pg-core";
import type { Transaction } from "incumbent";
import knex from "knex";
import { Kysely, MysqlDialect, PostgresDialect } from "kysely";
import mysql from "mysql2";
import pg from "pg";
import postgres from "postgres";
import { DataTypes, Sequelize } from "sequelize";
import { DataSource } from "typeorm";
import { PrismaClient } from "./prisma/client.js";

export type Row = { name: string; amount: number };
export type Work = (tx: Transaction, write: (row: Row) => PromiseLike<unknown>) => Promise<void>;
export type Library = { client: unknown; transaction(work: Work): Promise<unknown> };

// It has two lines, as in an application.
export const insert = (row: Row) => `INSERT INTO ledger\nVALUES ('${row.name}', ${row.amount})`;

async function onEitherDatabase(url: string, isMysql: boolean): Promise<Record<string, Library>> {
  const dialect = isMysql
    ? new MysqlDialect({ pool: mysql.createPool(url) as never })
    : new PostgresDialect({ pool: new pg.Pool({ connectionString: url }) });
  const kysely = new Kysely<{ ledger: Row }>({ dialect });
  const builder = knex({ client: isMysql ? "mysql2" : "pg", connection: url });
  const sequelize = new Sequelize(url, { logging: false });
  const columns = { name: { type: DataTypes.TEXT, primaryKey: true }, amount: DataTypes.INTEGER };
  const ledger = sequelize.define("ledger", columns, { freezeTableName: true, timestamps: false });
  const typeorm = await new DataSource({ type: isMysql ? "mysql" : "postgres", url }).initialize();
  return {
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
  const drizzle = drizzlePg.drizzle(url);
  const ledger = pgTable("ledger", { name: text(), amount: integer() });
  const sql = postgres(url);
  const { em } = await MikroORM.init({ clientUrl: url, discovery: { warnWhenNoEntities: false } });
  const patient = { maxWait: 60_000, timeout: 60_000 };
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
    postgresjs: {
      client: sql,
      transaction: (work) => sql.begin((tx) => work(tx, (row) => tx.unsafe(insert(row)))),
    },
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
  };
}

export async function onMysql(url: string): Promise<Record<string, Library>> {
  const drizzle = drizzleMysql.drizzle(url);
  const connection = mysql.createConnection(url);
  const promises = connection.promise();
  const mysql2 = (tx: Transaction): Library => ({
    client: tx,
    async transaction(work) {
      await promises.beginTransaction();
      await work(tx, (row) => promises.execute(insert(row)));
      await promises.commit();
    },
  });
  return {
    ...(await onEitherDatabase(url, true)),
    drizzle: {
      client: drizzle,
      transaction: (work) => drizzle.transaction((tx) => work(tx, (row) => tx.execute(insert(row)))),
    },
    mysql2: mysql2(promises),
    callbacks: mysql2(connection),
  };
}
